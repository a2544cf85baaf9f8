package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Questions about the state. The applier's thread answers them, so they must be quick.
public interface KeptState {
  /// @return null if the client is unknown
  @Nullable KeptSession keptSession(String clientId);

  /// Reads a page of a session's queue, starting at a sequence.
  List<QueueEntry> readQueue(String clientId, long from, int entriesMax, long bytesMax);

  /// Reads a page of the retained messages that match a filter.
  ///
  /// @param after the last topic of the previous page; null: start with the first
  State.RetainedPage readRetained(String filter, @Nullable String after, int limit);

  /// Reads a page of the delayed messages, in the order in which they were received.
  ///
  /// @param afterId the last ID of the previous page; 0: start with the first
  List<DelayedMessage> readDelayed(long afterId, int limit);

  /// The queues of `$queue` filters, sorted by filter.
  List<KeptQueue> namedQueues();

  /// What waits in the queue of a shared group, or in a named one.
  ///
  /// @param head no entry has a lower sequence
  /// @param next the sequence of the next entry
  record Depth(
      SubscriptionFilter filter, long id, int messages, long bytes, long head, long next) {}

  default List<Depth> depths(int limit) {
    throw new UnsupportedOperationException("This state is from before 1.1.0");
  }

  /// Counts for these mount points from now on, and for no others. A new one costs a pass over all
  /// sessions and its retained messages.
  default void countFor(Map<String, MountUsage> byPrefix) {
    throw new UnsupportedOperationException("This state is from before 1.1.0");
  }

  /// Finds the persistent sessions and shared groups that match a topic.
  Matching matching(String topic);

  /// @param sessions matching subscriptions by client ID
  /// @param groups matching shared groups with a queue
  record Matching(
      Map<String, List<StoredSubscription>> sessions, List<SubscriptionFilter> groups) {}
}
