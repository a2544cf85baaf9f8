package io.relais.broker.outbound;

import io.relais.broker.access.ByteBudget;
import io.relais.storage.Message;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps a subscriber from ending up with an outdated retained value. QoS 0 messages do not wait
/// for room in the in-flight window, so they overtake waiting QoS 1 and 2 messages. This class
/// remembers each overtaking retained message until the overtaken messages have been sent.
///
/// An overtaken retained message with the same topic is outdated. If it is a *snapshot* (the copy
/// that a new subscription gets), the sender skips it. Any other message must still be delivered,
/// so the sender repeats the newer value after it.
///
/// A *position* is the sequence number of a waiting message in the session's queue or in its
/// [Backlog].
///
/// Owner: the session's loop. Limits: [#SNAPSHOT_RANGES_MAX], and a memory budget for the newer
/// messages. At either limit, the oldest entries are evicted.
final class RetainedOrder {
  private static final int SNAPSHOT_RANGES_MAX = 1_024;
  private static final int ENTRY_BYTES = 96;

  /// A retained QoS 0 message that has overtaken waiting QoS 1 or 2 messages.
  ///
  /// @param end one past the position of the last waiting message that it has overtaken
  private record Newer(Message message, long end) {
    long bytes() {
      return (long) ENTRY_BYTES + message.heapBytes();
    }
  }

  private final ByteBudget budget;
  private final LinkedHashMap<String, Newer> newerByTopic = new LinkedHashMap<>(); // oldest first
  private final TreeMap<Long, Long> snapshotEndByFirst = new TreeMap<>();

  RetainedOrder(ByteBudget budget) {
    this.budget = budget;
  }

  /// Marks the waiting messages from position `first` (inclusive) to `end` (exclusive) as
  /// snapshots: retained messages that are sent because of a new subscription.
  void onSnapshots(long first, long end) {
    Map.Entry<Long, Long> last = snapshotEndByFirst.lastEntry();
    snapshotEndByFirst.put(last != null && last.getValue() == first ? last.getKey() : first, end);
    if (snapshotEndByFirst.size() > SNAPSHOT_RANGES_MAX) {
      snapshotEndByFirst.pollFirstEntry();
    }
  }

  /// Records that a retained QoS 0 message overtakes all waiting QoS 1 and 2 messages whose
  /// position in the queue is before `end`.
  void onOvertaking(Message message, long end) {
    Newer replaced = newerByTopic.remove(message.topic());
    if (replaced != null) {
      budget.giveBack(replaced.bytes());
    }
    var newer = new Newer(message, end);
    while (!budget.take(newer.bytes())) {
      if (newerByTopic.isEmpty()) {
        return;
      }
      forgetOldest();
    }
    newerByTopic.put(message.topic(), newer);
  }

  /// Returns the newer message that has made a waiting message outdated, or null if there is none.
  @Nullable Message newerThan(Message waiting, long position) {
    Newer newer = waiting.retain() ? newerByTopic.get(waiting.topic()) : null;
    if (newer == null
        || position >= newer.end
        || Arrays.equals(newer.message.payload(), waiting.payload())) {
      return null;
    }
    return newer.message;
  }

  boolean isSnapshot(long position) {
    Map.Entry<Long, Long> range = snapshotEndByFirst.floorEntry(position);
    return range != null && position < range.getValue();
  }

  /// Discards what is remembered about positions before `position`, because the messages at these
  /// positions are no longer waiting.
  void forgetBefore(long position) {
    while (!newerByTopic.isEmpty() && newerByTopic.firstEntry().getValue().end <= position) {
      forgetOldest();
    }
    while (!snapshotEndByFirst.isEmpty()
        && snapshotEndByFirst.firstEntry().getValue() <= position) {
      snapshotEndByFirst.pollFirstEntry();
    }
  }

  boolean isEmpty() {
    return newerByTopic.isEmpty() && snapshotEndByFirst.isEmpty();
  }

  private void forgetOldest() {
    budget.giveBack(newerByTopic.pollFirstEntry().getValue().bytes());
  }
}
