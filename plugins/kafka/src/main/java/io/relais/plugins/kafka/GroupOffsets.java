package io.relais.plugins.kafka;

import static java.util.Objects.requireNonNull;

import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.spi.Source;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a Kafka consumer's positions and the committed offsets of its consumer group in sync. An
/// operator can change the offsets at any time, because the consumer does not join the group.
///
/// Owner: one run of the source.
final class GroupOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);

  /// How often unchanged offsets are committed again, because Kafka deletes offsets that have not
  /// been committed for a while.
  private static final Duration RENEWAL = Duration.ofSeconds(50);

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Source.Context context;
  private final Map<TopicPartition, Long> known = new HashMap<>();
  private final Set<TopicPartition> committedOnce = new HashSet<>();
  private final Interval renewal;

  GroupOffsets(KafkaConsumer<byte[], byte[]> consumer, Source.Context context, Clock clock) {
    renewal = new Interval(clock, RENEWAL);
    this.consumer = consumer;
    this.context = context;
  }

  /// If the group has no offsets yet, skips the existing records.
  void skipIfNew() {
    Set<TopicPartition> all = consumer.assignment();
    if (consumer.committed(all).values().stream().allMatch(Objects::isNull)) {
      consumer.endOffsets(all).forEach(this::seek);
    }
  }

  /// Seeks to any offsets that someone else has changed, and commits the current positions. The
  /// first call fails if the group has other members.
  void commit() {
    boolean renews = renewal.tryStart() || known.isEmpty();
    Map<TopicPartition, OffsetAndMetadata> stored = consumer.committed(consumer.assignment());
    for (TopicPartition partition : consumer.assignment()) {
      follow(partition, stored.get(partition));
    }
    Map<TopicPartition, OffsetAndMetadata> changed = new HashMap<>();
    for (TopicPartition partition : consumer.assignment()) {
      long position = consumer.position(partition);
      OffsetAndMetadata committed = stored.get(partition);
      if (renews || committed == null || committed.offset() != position) {
        changed.put(partition, new OffsetAndMetadata(position));
      }
      known.put(partition, position);
    }
    consumer.commitSync(changed);
    committedOnce.addAll(changed.keySet());
  }

  private void follow(TopicPartition partition, @Nullable OffsetAndMetadata stored) {
    Long ours = known.get(partition);
    if (stored == null) {
      // Kafka deletes the offsets with their topic, so our position may be that of an earlier
      // topic.
      if (ours == null || committedOnce.contains(partition)) {
        consumer.seekToBeginning(List.of(partition));
      }
    } else if (ours == null || ours != stored.offset()) {
      if (ours != null) {
        LOG.info(
            "The source {} continues at offset {} of {}, where its group was moved",
            context.name(),
            stored.offset(),
            partition);
      }
      seek(partition, stored.offset());
    }
  }

  private void seek(TopicPartition partition, long offset) {
    consumer.seek(partition, offset);
    known.put(partition, offset);
  }

  /// Handles an offset that is out of range, because Kafka has deleted old records, has lost recent
  /// records, or has a new topic with the same name.
  void onOutOfRange(OffsetOutOfRangeException gap) {
    Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(gap.partitions());
    gap.offsetOutOfRangePartitions()
        .forEach(
            (partition, requestedOffset) -> {
              long first = requireNonNull(beginnings.get(partition));
              if (first > requestedOffset) {
                context.onLost(
                    first - requestedOffset,
                    "Kafka deleted %d records of %s before Relais could read them"
                        .formatted(first - requestedOffset, partition));
              }
              OffsetAndMetadata divergent =
                  gap instanceof LogTruncationException cut
                      ? cut.divergentOffsets().get(partition)
                      : null;
              consumer.seek(partition, divergent == null ? first : divergent.offset());
            });
  }
}
