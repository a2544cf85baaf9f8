package io.relais.plugins.kafka;

import io.relais.cluster.log.LogServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// Stores the replicated log of a Relais cluster in a Kafka topic with one partition. Each
/// connection checks the topic's settings, because they determine what an acknowledgement
/// guarantees.
///
/// @param replicas the replication factor of a new topic. With 1, durability is not guaranteed
public record KafkaLog(Kafka kafka, String topic, int replicas) implements LogServer {
  private static final int BATCH_BYTES_MAX = 16 << 20; // one record plus Kafka's overhead
  private static final int FETCH_BYTES = 4 << 20; // a larger record is fetched on its own

  @Override
  public String type() {
    return "kafka";
  }

  @Override
  public boolean isReplicated() {
    return replicas > 1;
  }

  @Override
  public Duration timeout() {
    return kafka.access().timeout();
  }

  /// Returns the settings that the topic must have.
  private Map<String, String> settings() {
    Map<String, String> all = new TreeMap<>();
    all.put("cleanup.policy", "delete");
    all.put("retention.ms", "-1"); // Relais itself deletes the records that its checkpoints cover
    all.put("retention.bytes", "-1");
    all.put("max.message.bytes", String.valueOf(BATCH_BYTES_MAX));
    if (isReplicated()) {
      all.put("min.insync.replicas", "2");
      all.put("unclean.leader.election.enable", "false");
      all.put("flush.messages", "1"); // by default, Kafka acknowledges before it fsyncs
    }
    return all;
  }

  @Override
  public void create() throws IOException, InterruptedException {
    Admin admin = null;
    try {
      admin = kafka.admin();
      if (!await(admin.listTopics().names()).contains(topic)) {
        Map<String, String> settings = settings();
        // small segments, because Kafka frees disk space only by deleting whole segments
        settings.put("segment.bytes", String.valueOf(64 << 20));
        await(
            admin
                .createTopics(List.of(new NewTopic(topic, 1, (short) replicas).configs(settings)))
                .all());
      }
    } catch (KafkaException e) {
      throw kafka.url().failure(e);
    } finally {
      close(admin, null, null);
    }
  }

  @Override
  public Connection connect(long from) throws IOException, InterruptedException {
    Admin admin = null;
    KafkaConsumer<byte[], byte[]> consumer = null;
    try {
      admin = kafka.admin();
      check(admin);
      consumer =
          kafka.consumer(
              Map.of(
                  "auto.offset.reset",
                  "none", // so that a truncated log is reported as an error
                  "allow.auto.create.topics",
                  false,
                  "fetch.max.bytes",
                  FETCH_BYTES,
                  "max.partition.fetch.bytes",
                  FETCH_BYTES));
      var partition = new TopicPartition(topic, 0);
      List<TopicPartition> only = List.of(partition);
      consumer.assign(only);
      long first = Objects.requireNonNull(consumer.beginningOffsets(only).get(partition));
      long end = Objects.requireNonNull(consumer.endOffsets(only).get(partition));
      consumer.seek(partition, Math.max(first, Math.min(from, end)));
      int timeout = kafka.timeoutMillis();
      KafkaProducer<byte[], byte[]> producer =
          kafka.producer(
              Map.of(
                  "acks",
                  "all",
                  "retries",
                  0,
                  "enable.idempotence",
                  false,
                  "linger.ms",
                  0,
                  "max.request.size",
                  BATCH_BYTES_MAX,
                  "max.block.ms",
                  timeout,
                  "delivery.timeout.ms",
                  timeout));
      return new Link(admin, consumer, producer);
    } catch (IOException | InterruptedException | RuntimeException e) {
      close(admin, consumer, null);
      if (e instanceof KafkaException) {
        throw kafka.url().failure(e);
      }
      throw e;
    }
  }

  private void check(Admin admin) throws IOException, InterruptedException {
    List<TopicPartitionInfo> partitions =
        Objects.requireNonNull(
                await(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic))
            .partitions();
    if (partitions.size() != 1) {
      throw new IOException(
          "%s has %d partitions, but the log needs a topic with one"
              .formatted(this, partitions.size()));
    }
    // Reject a topic with a single replica. Kafka would lower `min.insync.replicas` to 1 for it,
    // and so acknowledge records that are not replicated.
    if (isReplicated() && partitions.getFirst().replicas().size() == 1) {
      throw new IOException(
          "%s has only one replica, but cluster.log.replicas is %d. Give the topic more replicas, or change that setting to 1"
              .formatted(this, replicas));
    }
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Config actual =
        Objects.requireNonNull(await(admin.describeConfigs(List.of(resource)).all()).get(resource));
    List<String> wrong =
        settings().entrySet().stream()
            .filter(setting -> !fits(actual.get(setting.getKey()), setting.getValue()))
            .map(setting -> setting.getKey() + "=" + setting.getValue())
            .toList();
    if (!wrong.isEmpty()) {
      throw new IOException(
          "%s has unsafe settings. Run kafka-configs.sh --alter --topic %s --add-config %s"
              .formatted(this, topic, String.join(",", wrong)));
    }
  }

  private static boolean fits(@Nullable ConfigEntry actual, String required) {
    if (actual == null || actual.value() == null) {
      return false;
    }
    return List.of("max.message.bytes", "min.insync.replicas").contains(actual.name())
        ? Long.parseLong(actual.value()) >= Long.parseLong(required)
        : actual.value().equals(required);
  }

  /// Waits for a result. No timeout is needed here, because the Kafka clients time out each
  /// request.
  private <T> T await(Future<T> future) throws IOException, InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof UnknownTopicOrPartitionException
          ? missing()
          : kafka.url().failure(e);
    }
  }

  private static void close(
      @Nullable Admin admin,
      @Nullable KafkaConsumer<?, ?> consumer,
      @Nullable KafkaProducer<?, ?> producer) {
    Kafka.closeUninterrupted(
        () -> {
          if (producer != null) {
            producer.close(Duration.ZERO);
          }
          if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
          }
          if (admin != null) {
            admin.close(Duration.ZERO);
          }
        });
  }

  @Override
  public String toString() {
    return "the topic %s at %s".formatted(topic, kafka.url());
  }

  private final class Link implements Connection {
    private final Admin admin;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final KafkaProducer<byte[], byte[]> producer;

    Link(
        Admin admin,
        KafkaConsumer<byte[], byte[]> consumer,
        KafkaProducer<byte[], byte[]> producer) {
      this.admin = admin;
      this.consumer = consumer;
      this.producer = producer;
    }

    @Override
    public void append(byte[] record) throws IOException, InterruptedException {
      try {
        await(producer.send(new ProducerRecord<>(topic, 0, null, record)));
      } catch (KafkaException e) {
        throw kafka.url().failure(e);
      }
    }

    @Override
    public List<Stored> read() throws IOException {
      List<Stored> records = new ArrayList<>();
      try {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(READ_WAIT)) {
          records.add(
              new Stored(record.offset(), record.value() == null ? new byte[0] : record.value()));
        }
      } catch (KafkaException e) {
        throw kafka.url().failure(e);
      }
      return records;
    }

    @Override
    public void deleteBefore(long index) throws IOException, InterruptedException {
      await(
          admin
              .deleteRecords(
                  Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(index)))
              .all());
    }

    @Override
    public void close() {
      KafkaLog.close(admin, consumer, producer);
    }
  }
}
