package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Queries on the store's sessions, queues and messages. They run on the applier, so they must be
/// fast.
public interface KeptState {
  /// @return null if the client is unknown
  @Nullable KeptSession keptSession(String clientId);

  /// Reads a page of a session's queue, starting at a sequence number.
  List<QueueEntry> readQueue(String clientId, long from, int entriesMax, long bytesMax);

  /// Reads a page of the retained messages that match a filter.
  ///
  /// @param after the last topic of the previous page, or null for the first page
  State.RetainedPage readRetained(String filter, @Nullable String after, int limit);

  /// Reads a page of the delayed messages, in the order in which they were received.
  ///
  /// @param afterId the last ID of the previous page, or 0 for the first page
  List<DelayedMessage> readDelayed(long afterId, int limit);

  /// The queues of `$queue` filters, sorted by filter.
  List<KeptQueue> namedQueues();

  /// The depth of the queue of a `$share` or `$queue` subscription.
  ///
  /// @param head a lower bound for the sequence numbers of the entries
  /// @param next the sequence number of the next entry to be added
  record Depth(
      SubscriptionFilter filter, long id, int messages, long bytes, long head, long next) {}

  default List<Depth> depths(int limit) {
    throw new UnsupportedOperationException("This state is from before 1.1.0");
  }

  /// Sets the tenants whose usage is tracked from now on, keyed by their topic prefixes. Adding a
  /// tenant requires a scan of all sessions and of the tenant's retained messages.
  default void countFor(Map<String, MountUsage> byPrefix) {
    throw new UnsupportedOperationException("This state is from before 1.1.0");
  }

  /// Finds the persistent sessions and shared subscriptions that match a topic.
  Matching matching(String topic);

  /// @param sessions the matching subscriptions by client ID
  /// @param groups the matching shared subscriptions that have a stored queue
  record Matching(
      Map<String, List<StoredSubscription>> sessions, List<SubscriptionFilter> groups) {}
}
