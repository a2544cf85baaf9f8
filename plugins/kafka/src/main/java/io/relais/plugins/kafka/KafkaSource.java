package io.relais.plugins.kafka;

import io.relais.connectors.message.SourceRecords;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/// Reads a topic of Kafka, and commits the offsets of its group after Relais has the messages.
///
/// @param fromEarliest whether a new group also gets what is already there
record KafkaSource(Kafka kafka, String topic, String group, boolean fromEarliest)
    implements Source {
  private static final Duration POLL = Duration.ofMillis(250);
  private static final int BATCH_RECORDS = 500;
  private static final int BATCH_BYTES = 8 << 20;
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// Takes all partitions without joining the group. Only one node reads, and after a crash it need
  /// not wait until Kafka gives up on the old member.
  @Override
  public void run(Context context) throws IOException, InterruptedException {
    try {
      KafkaConsumer<byte[], byte[]> consumer =
          kafka.consumer(
              Map.of(
                  "group.id",
                  group,
                  "enable.auto.commit",
                  false,
                  "auto.offset.reset",
                  "earliest",
                  "isolation.level",
                  "read_committed",
                  "allow.auto.create.topics",
                  false,
                  "fetch.max.bytes",
                  BATCH_BYTES,
                  "max.poll.records",
                  1,
                  "metadata.max.age.ms",
                  10_000));
      try {
        read(consumer, context);
      } finally {
        Kafka.closeUninterrupted(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
      }
    } catch (KafkaException e) {
      throw kafka.remote().failure(e);
    }
  }

  private void read(KafkaConsumer<byte[], byte[]> consumer, Context context)
      throws IOException, InterruptedException {
    Set<TopicPartition> partitions = assign(consumer);
    // A topic that was created again has lost its offsets, and all of its records are new.
    if (!fromEarliest
        && !context.hasConnected()
        && consumer.committed(partitions).values().stream().allMatch(Objects::isNull)) {
      consumer.seekToEnd(partitions);
    }
    // Records where a new group begins, and fails before anything is published if the group has
    // other members.
    consumer.commitSync(
        partitions.stream()
            .collect(
                Collectors.toMap(
                    one -> one, one -> new OffsetAndMetadata(consumer.position(one)))));
    context.onConnected();
    long checkedNanos = System.nanoTime();
    while (context.isActive()) {
      List<SourceRecord> arrivals = batch(consumer);
      if (!arrivals.isEmpty()) {
        context.publish(arrivals);
        consumer.commitSync();
      }
      if (System.nanoTime() - checkedNanos > CHECK_NANOS) {
        assign(consumer);
        consumer.commitSync(); // `poll` does not notice that Kafka is gone, and Kafka deletes old
        // offsets
        checkedNanos = System.nanoTime();
      }
    }
  }

  /// Takes the records one by one, because the limits of a fetch count only compressed bytes.
  private static List<SourceRecord> batch(KafkaConsumer<byte[], byte[]> consumer) {
    List<SourceRecord> arrivals = new ArrayList<>();
    long bytes = 0;
    while (arrivals.size() < BATCH_RECORDS && bytes < BATCH_BYTES) {
      var next = consumer.poll(arrivals.isEmpty() ? POLL : Duration.ZERO);
      if (next.isEmpty()) {
        break;
      }
      for (ConsumerRecord<byte[], byte[]> record : next) {
        SourceRecord one = arrival(record);
        arrivals.add(one);
        bytes += SourceRecords.bytes(one);
      }
    }
    return arrivals;
  }

  private Set<TopicPartition> assign(KafkaConsumer<byte[], byte[]> consumer) throws IOException {
    Set<TopicPartition> all =
        consumer.partitionsFor(topic).stream()
            .map(one -> new TopicPartition(topic, one.partition()))
            .collect(Collectors.toSet());
    if (all.isEmpty()) {
      throw new IOException("%s has no topic %s; create it".formatted(kafka.remote().url(), topic));
    }
    if (!all.equals(consumer.assignment())) {
      consumer.assign(all);
    }
    return all;
  }

  private static SourceRecord arrival(ConsumerRecord<byte[], byte[]> record) {
    Map<String, String> headers = new LinkedHashMap<>();
    for (Header header : record.headers()) {
      String value = SourceRecords.text(header.value());
      if (value != null) {
        headers.put(header.key(), value);
      }
    }
    return new SourceRecord(
        SourceRecords.text(record.key()),
        headers,
        record.value() == null ? new byte[0] : record.value());
  }
}
