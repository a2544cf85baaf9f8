package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of a command. The loop that submitted it gets the outcome after the change is stored
/// safely.
public sealed interface Outcome {
  Outcome DONE = new Done();

  record Done() implements Outcome {}

  /// The command was refused and changed nothing.
  ///
  /// @param cause why the message was dropped, for the counters
  record Refused(ReasonCode reason, DropReason cause, String why) implements Outcome {}

  /// The state of a session, returned to the connection that has just become its owner.
  ///
  /// @param headSequence the sequence number of the oldest entry in the session's queue, or
  ///   `nextSequence` if the queue is empty
  /// @param nextSequence the sequence number of the next new entry
  /// @param sentBelow entries below this sequence number were sent to an earlier connection
  /// @param owed where to resume sending earlier messages to each subscription. For a subscription
  ///   that still needs retained messages, the value is the last topic that was checked, or an
  ///   empty string if none was. For a `$replay` subscription, the value is its [ReplayPosition]
  /// @param receivedIds packet IDs of QoS 2 messages for which the client has not sent PUBREL yet
  /// @param droppedWill whether an earlier will was pending, and was dropped because the client
  ///   reconnected
  record Claimed(
      long epoch,
      boolean sessionPresent,
      List<StoredSubscription> subscriptions,
      long headSequence,
      long nextSequence,
      long sentBelow,
      Map<SubscriptionFilter, String> owed,
      BitSet receivedIds,
      boolean droppedWill)
      implements Outcome {}

  /// @param reasons the granted QoS or an error code for each subscription
  /// @param existed for each subscription, whether the session already had it
  record Subscribed(List<ReasonCode> reasons, List<Boolean> existed) implements Outcome {}

  /// @param existed for each filter, whether the subscription existed
  record Unsubscribed(List<Boolean> existed) implements Outcome {}

  /// @param matched the number of sessions that have the message in their queues
  /// @param duplicate whether the message was already stored, because the client resent it with QoS
  ///   2
  /// @param groups the shared subscriptions that have the message in their queues. For other shared
  ///   subscriptions, the publisher's loop chooses a subscriber
  record Appended(int matched, boolean duplicate, List<SubscriptionFilter> groups)
      implements Outcome {
    static final Appended DUPLICATE = new Appended(0, true, List.of());
  }

  /// @param sequences for each message that was assigned from a shared subscription's queue, its
  ///   new sequence number in the subscriber's queue, or [#NO_MEMBER] or [#NO_ENTRY]
  record SharedAssigned(List<Long> sequences) implements Outcome {}

  /// A message in the queue of a shared subscription was not assigned, because the chosen
  /// subscriber has disconnected or unsubscribed.
  long NO_MEMBER = -1;

  /// The message is no longer in the shared subscription's queue. In a cluster, another node may
  /// have taken it first.
  long NO_ENTRY = -2;

  /// @param existed for each message to be removed from a shared subscription's queue, whether it
  ///   was still there. For [Command.ReturnShared], whether the entry had a queue to return to
  record SharedRemoved(List<Boolean> existed) implements Outcome {}

  /// The result of queueing one page of retained messages for a new subscription.
  ///
  /// @param direct the retained messages with QoS 0, which are not queued, so the caller must send
  ///   them
  /// @param next the value of `after` in the [Command.QueueRetained] for the next page, or null if
  ///   this is the last page
  /// @param firstSequence the sequence of the first entry that was added to the session's queue
  /// @param endSequence one past the sequence of the last added entry
  /// @param omitsDirect whether `direct` was emptied to save memory, so that the caller must read
  ///   those messages itself
  record RetainedQueued(
      List<Message> direct,
      @Nullable String next,
      long firstSequence,
      long endSequence,
      boolean omitsDirect)
      implements Outcome {
    public RetainedQueued(
        List<Message> direct, @Nullable String next, long firstSequence, long endSequence) {
      this(direct, next, firstSequence, endSequence, false);
    }

    public RetainedQueued withoutDirect() {
      return new RetainedQueued(List.of(), next, firstSequence, endSequence, true);
    }
  }

  /// @param messages the number of messages that were waiting in the queue
  record QueueDropped(int messages) implements Outcome {}

  /// @param messages the number of messages that were removed from a backlog or a [SetAsideList]
  record Discarded(long messages) implements Outcome {}

  /// @param sessions the number of sessions that belonged to a user, and no longer do
  record Released(int sessions) implements Outcome {}

  /// @param next where the `$replay` subscription continues reading recorded messages
  record ReplayAdvanced(ReplayPosition next) implements Outcome {}

  /// @param repeated whether this log entry is a duplicate of an earlier one. If so, its commands
  ///   must be ignored
  record Begun(boolean repeated) implements Outcome {}

  /// Whether the packet ID, queue entry, user or document that the command refers to existed.
  record Found(boolean found) implements Outcome {}
}
