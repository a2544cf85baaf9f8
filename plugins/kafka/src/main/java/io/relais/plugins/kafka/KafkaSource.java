package io.relais.plugins.kafka;

import io.relais.connectors.message.SourceRecords;
import io.relais.formats.PayloadText;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/// Reads a Kafka topic, and commits the consumer group's offsets after Relais has accepted the
/// messages.
///
/// @param fromEarliest whether a new consumer group also reads the existing records
record KafkaSource(Kafka kafka, String topic, String group, boolean fromEarliest, Clock clock)
    implements Source {
  private static final Duration POLL = Duration.ofMillis(250);
  private static final int BATCH_RECORDS = 500;
  private static final int BATCH_BYTES = 8 << 20;
  private static final Duration CHECK = Duration.ofSeconds(2);

  /// Assigns all partitions to the consumer without joining the consumer group. Only one node reads
  /// at a time, so after a crash, the next reader does not have to wait for Kafka to time out a
  /// group member.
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
                  "none",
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
      throw kafka.url().failure(e);
    }
  }

  private void read(KafkaConsumer<byte[], byte[]> consumer, Context context)
      throws IOException, InterruptedException {
    assign(consumer, context);
    var offsets = new GroupOffsets(consumer, context, clock);
    // If the topic was missing, or the group has lost its offsets because the topic was deleted,
    // all
    // records were written after the source started, so none may be skipped.
    String position = context.position();
    boolean isNew = !missing().equals(position) && !reading().equals(position);
    if (!fromEarliest && !context.hasConnected() && isNew) {
      offsets.skipIfNew();
    }
    offsets.commit();
    context.savePosition(reading());
    context.onConnected();
    var check = new Interval(clock, CHECK);
    check.endAfter(CHECK);
    while (context.isActive()) {
      List<SourceRecord> arrivals = batch(consumer, offsets);
      if (!arrivals.isEmpty()) {
        context.publish(arrivals);
        offsets.commit();
      }
      if (check.tryStart()) {
        assign(consumer, context);
        offsets.commit(); // also a health check, because `poll` does not notice that Kafka is down
        check.endAfter(CHECK);
      }
    }
  }

  /// Collects a batch one record at a time, so that its uncompressed size can be limited. Kafka's
  /// fetch limits count only compressed bytes.
  private static List<SourceRecord> batch(
      KafkaConsumer<byte[], byte[]> consumer, GroupOffsets offsets) {
    List<SourceRecord> arrivals = new ArrayList<>();
    long bytes = 0;
    while (arrivals.size() < BATCH_RECORDS && bytes < BATCH_BYTES) {
      ConsumerRecords<byte[], byte[]> next;
      try {
        next = consumer.poll(arrivals.isEmpty() ? POLL : Duration.ZERO);
      } catch (OffsetOutOfRangeException gap) {
        offsets.onOutOfRange(gap);
        break;
      }
      if (next.isEmpty()) {
        break;
      }
      for (ConsumerRecord<byte[], byte[]> record : next) {
        SourceRecord sourceRecord = arrival(record);
        arrivals.add(sourceRecord);
        bytes += SourceRecords.bytes(sourceRecord);
      }
    }
    return arrivals;
  }

  /// Returns the marker that is saved instead of a read position while the Kafka topic does not
  /// exist yet.
  private String missing() {
    return "missing " + topic;
  }

  /// Returns the marker that is saved once the group has offsets.
  private String reading() {
    return "reading " + topic + " as " + group;
  }

  private void assign(KafkaConsumer<byte[], byte[]> consumer, Context context)
      throws IOException, InterruptedException {
    Set<TopicPartition> all =
        consumer.partitionsFor(topic).stream()
            .map(info -> new TopicPartition(topic, info.partition()))
            .collect(Collectors.toSet());
    if (all.isEmpty()) {
      context.savePosition(missing());
      throw new IOException("%s has no topic %s; create it".formatted(kafka.url(), topic));
    }
    if (!all.equals(consumer.assignment())) {
      consumer.assign(all);
    }
  }

  private static SourceRecord arrival(ConsumerRecord<byte[], byte[]> record) {
    Map<String, String> headers = new LinkedHashMap<>();
    for (Header header : record.headers()) {
      String value = PayloadText.utf8(header.value());
      if (value != null) {
        headers.put(header.key(), value);
      }
    }
    return new SourceRecord(
        PayloadText.utf8(record.key()),
        headers,
        record.value() == null ? new byte[0] : record.value());
  }
}
