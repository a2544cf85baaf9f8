package io.relais.systemtests.destinations;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.RealServer;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Kafka with a topic whose size limit lies between the sizes of two devices' messages.
final class Kafka implements Server {
  private static final TopicPartition PARTITION = new TopicPartition("plant", 0);
  private static final String LIMIT = "max.message.bytes";

  private final int port = ServerProcess.freePort();
  private final RealServer server;
  private final Path properties;
  private final Admin admin;
  private final KafkaConsumer<String, String> consumer;
  private final List<Integer> arrivals = new ArrayList<>();

  /// @param cablePort the port that Kafka advertises to the sink, which would otherwise bypass the
  ///   cable after its first request
  Kafka(Path directory, int cablePort)
      throws IOException, ExecutionException, InterruptedException {
    server =
        RealServer.kafka(
            directory,
            "listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{control},CABLE://127.0.0.1:"
                + port,
            "advertised.listeners=PLAINTEXT://127.0.0.1:{port},CABLE://127.0.0.1:" + cablePort,
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CABLE:PLAINTEXT");
    // The limit applies to a producer's whole batch, so batches must stay below it.
    int limit = Device.FIXABLE.payloadBytes;
    properties = Files.writeString(directory.resolve("sink.properties"), "batch.size=" + limit);
    Map<String, Object> client =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + server.port(),
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            10);
    admin = Admin.create(client);
    var topic = new NewTopic(PARTITION.topic(), 1, (short) 1).configs(Map.of(LIMIT, "" + limit));
    admin.createTopics(List.of(topic)).all().get();
    consumer = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(PARTITION));
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public List<String> settings(String address) {
    return List.of(
        "type=kafka",
        "url=kafka://" + address,
        "topic=" + PARTITION.topic(),
        "properties-file=" + properties);
  }

  @Override
  public String refusal() {
    return "too large for Kafka";
  }

  @Override
  public List<Integer> arrivals() {
    long end = requireNonNull(consumer.endOffsets(List.of(PARTITION)).get(PARTITION));
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .atMost(TIMEOUT)
        .until(() -> readsUpTo(end));
    return List.copyOf(arrivals);
  }

  private boolean readsUpTo(long end) {
    if (consumer.position(PARTITION) < end) {
      consumer
          .poll(Duration.ofSeconds(1))
          .forEach(record -> arrivals.addAll(Device.numbersIn(record.value())));
    }
    return consumer.position(PARTITION) >= end;
  }

  @Override
  public void acceptFixable() throws ExecutionException, InterruptedException {
    var limit = new ConfigEntry(LIMIT, "" + Device.BROKEN.payloadBytes);
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic()),
                List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  @Override
  public void close() {
    try (server;
        admin) {
      consumer.close();
    }
  }
}
