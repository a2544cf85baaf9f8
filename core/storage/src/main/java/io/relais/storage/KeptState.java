package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Queries on the store's sessions, queues and messages. They run on the applier, so they must be
/// fast.
public interface KeptState {
  /// @return null if the client is unknown
  @Nullable KeptSession keptSession(String clientId);

  /// @return null if the client is unknown
  @Nullable StoredQueue sessionQueue(String clientId);

  /// Reads a page of a session's queue, starting at a sequence number.
  List<QueueEntry> readQueue(String clientId, long from, int entriesMax, long bytesMax);

  /// Reads a page of a shared subscription's queue.
  List<QueueEntry> readShared(SubscriptionFilter filter, long from, int entriesMax, long bytesMax);

  /// Looks for expired and unreadable messages in a few parts of the queues. The caller must submit
  /// the commands, because these parts are not read again.
  ///
  /// @param nowMillis the current time on the store's clock
  List<Command.SweepQueue> planSweeps(long nowMillis);

  /// What is needed to apply the access rules to a stored session.
  record Reader(
      String clientId,
      long epoch,
      @Nullable SessionUser user,
      SessionRights rights,
      List<SubscriptionFilter> filters) {}

  /// @return null if there is no such session, or if it has no subscriptions and no rights
  @Nullable Reader reader(String clientId);

  /// Reads a page of the retained messages that match a filter.
  ///
  /// @param after the last topic of the previous page, or null for the first page
  State.RetainedPage readRetained(String filter, @Nullable String after, int limit);

  /// Reads a page of the delayed messages, in the order in which they were received.
  ///
  /// @param afterId the last ID of the previous page, or 0 for the first page
  List<DelayedMessage> readDelayed(long afterId, int limit);

  /// Reads a page of the messages that a destination has set aside, in the order of their IDs. A
  /// page of large messages can end before the limit.
  List<SetAsideMessage> readSetAside(String destination, long from, long below, int limit);

  /// Returns a message without its retain flag if its topic now has another retained value.
  Message unlessOutdated(Message message);

  /// The queues of `$queue` filters, sorted by filter.
  List<KeptQueue> namedQueues();

  /// The depth of the queue of a `$share` or `$queue` subscription.
  ///
  /// @param head a lower bound for the sequence numbers of the entries
  /// @param next the sequence number of the next entry to be added
  record Depth(
      SubscriptionFilter filter, long id, int messages, long bytes, long head, long next) {}

  List<Depth> depths(int limit);

  /// Returns the largest queues and the most urgent ones, sorted by descending size. Empty queues
  /// are omitted. Call this repeatedly, because each call examines a limited number of queues, see
  /// [LongestQueues].
  List<StoredQueue> longestQueues(ToDoubleFunction<StoredQueue> urgency);

  /// Reads the topic of a queue's first message.
  ///
  /// @return null if the queue has been emptied or deleted
  @Nullable String oldestTopic(StoredQueue queue);

  /// The queues of the `$share` subscriptions with this group name.
  List<StoredQueue> groupQueues(String group);

  /// The queues with messages of the `$share` subscriptions whose only stored member is this
  /// client.
  List<StoredQueue> queuesEndingWith(String clientId);

  /// Sets the tenants whose usage is tracked from now on, keyed by their topic prefixes. Adding a
  /// tenant requires a scan of all sessions and of the tenant's retained messages.
  void countFor(Map<String, MountUsage> byPrefix);

  /// Finds the persistent sessions and shared subscriptions that match a topic.
  Matching matching(String topic);

  /// @param sessions the matching subscriptions by client ID
  /// @param groups the matching shared subscriptions that have a stored queue
  /// @param deniedSessions the sessions whose [SessionRights] deny the topic, and are not
  ///   provisional
  /// @param readableGroups the groups that keep the message for a member that may read it
  record Matching(
      Map<String, List<StoredSubscription>> sessions,
      List<SubscriptionFilter> groups,
      Set<String> deniedSessions,
      List<SubscriptionFilter> readableGroups) {}
}
