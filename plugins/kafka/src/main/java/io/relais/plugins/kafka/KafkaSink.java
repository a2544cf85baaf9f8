package io.relais.plugins.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.connectors.message.Envelope;
import io.relais.connectors.message.Packing;
import io.relais.connectors.message.Template;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes to Kafka, and waits for all replicas that are in sync.
///
/// Owner: the thread of its follower. Limits: [#BUFFER_BYTES], also for one record.
final class KafkaSink implements Sink {
  private static final int BUFFER_BYTES = 16 << 20;

  private final KafkaSinkSettings to;
  private final Template key;
  private final @Nullable Template partition;
  private @Nullable KafkaProducer<byte[], byte[]> producer;

  KafkaSink(KafkaSinkSettings to) {
    this.to = to;
    this.key = new Template(to.key());
    this.partition = to.partition() == null ? null : new Template(to.partition());
  }

  @Override
  public boolean needsPoints() {
    return to.format() == Packing.POINT;
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    List<String> rejected = new ArrayList<>();
    try {
      KafkaProducer<byte[], byte[]> open = producer();
      int partitions = open.partitionsFor(to.topic()).size();
      List<Future<RecordMetadata>> answers = new ArrayList<>();
      for (Envelope one : to.format().pack(batch)) {
        Future<RecordMetadata> answer = open.send(record(one, partitions));
        if (answer.isDone()) {
          await(answer, rejected); // after a timeout, each further record would wait as long
        } else {
          answers.add(answer);
        }
      }
      for (Future<RecordMetadata> answer : answers) {
        await(answer, rejected);
      }
    } catch (ExecutionException | KafkaException e) {
      close();
      throw to.kafka().remote().failure(e);
    }
    rejected.forEach(why -> rejections.add(1, why));
  }

  private KafkaProducer<byte[], byte[]> producer() throws IOException {
    if (producer == null) {
      int timeout = to.kafka().remote().timeoutMillis();
      producer =
          to.kafka()
              .producer(
                  Map.of(
                      "acks",
                      "all",
                      "enable.idempotence",
                      true,
                      "linger.ms",
                      5,
                      "delivery.timeout.ms",
                      timeout + 5,
                      "max.block.ms",
                      timeout,
                      "buffer.memory",
                      BUFFER_BYTES,
                      "max.request.size",
                      BUFFER_BYTES));
    }
    return producer;
  }

  private ProducerRecord<byte[], byte[]> record(Envelope one, int partitions) {
    var record =
        new ProducerRecord<>(
            to.topic(),
            partition == null ? null : partition(partition.fill(one::value), partitions),
            one.timeMillis(),
            key.fill(one::value).getBytes(UTF_8),
            one.body());
    one.headers()
        .forEach(header -> record.headers().add(header.name(), header.value().getBytes(UTF_8)));
    return record;
  }

  /// A text gets the partition that Kafka would give it as a key.
  private static Integer partition(String value, int partitions) {
    boolean isNumber =
        !value.isEmpty()
            && value.length() < 10
            && value.chars().allMatch(c -> c >= '0' && c <= '9');
    return (isNumber
            ? Integer.parseInt(value)
            : Utils.toPositive(Utils.murmur2(value.getBytes(UTF_8))))
        % partitions;
  }

  private static void await(Future<RecordMetadata> answer, List<String> rejected)
      throws ExecutionException, InterruptedException {
    try {
      answer.get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof RecordTooLargeException)) {
        throw e;
      }
      rejected.add(
          "A record is too large for Kafka (max.message.bytes of the topic, at most 16 MiB)");
    }
  }

  @Override
  public void close() {
    if (producer != null) {
      KafkaProducer<byte[], byte[]> closing = producer;
      producer = null;
      Kafka.closeUninterrupted(() -> closing.close(Duration.ZERO));
    }
  }
}
