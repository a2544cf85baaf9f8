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

  /// Nothing has changed.
  ///
  /// @param cause why the message was dropped, for the counters
  record Refused(ReasonCode reason, DropReason cause, String why) implements Outcome {}

  /// @param headSequence the oldest entry of the queue. If the queue is empty, this is
  ///   `nextSequence`
  /// @param nextSequence the sequence of the next new entry
  /// @param sentBelow entries below this sequence were sent to an earlier connection
  /// @param owed subscriptions that still need retained messages, each with the last topic that was
  ///   checked, or an empty string. Also replays, each with its [ReplayPosition]
  /// @param receivedIds packet IDs of QoS 2 messages that the client has not released yet
  /// @param droppedWill whether an earlier will was waiting, and was dropped because the client has
  ///   returned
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
      implements Outcome {
    /// As in release 5b12257.
    public Claimed(
        long epoch,
        boolean sessionPresent,
        List<StoredSubscription> subscriptions,
        long headSequence,
        long nextSequence,
        long sentBelow,
        Map<SubscriptionFilter, String> owed) {
      this(
          epoch,
          sessionPresent,
          subscriptions,
          headSequence,
          nextSequence,
          sentBelow,
          owed,
          new BitSet(),
          false);
    }
  }

  /// @param reasons for each subscription the granted QoS or an error
  /// @param existed whether the session already had this subscription
  record Subscribed(List<ReasonCode> reasons, List<Boolean> existed) implements Outcome {}

  /// @param existed one for each filter
  record Unsubscribed(List<Boolean> existed) implements Outcome {}

  /// @param matched the number of sessions that have it in their queues
  /// @param duplicate whether the message was stored before, because the client sent it again with
  ///   QoS 2
  /// @param groups shared groups that have it in their queues. For the others, the loop of the
  ///   publisher chooses a member
  record Appended(int matched, boolean duplicate, List<SubscriptionFilter> groups)
      implements Outcome {
    static final Appended DUPLICATE = new Appended(0, true, List.of());
  }

  /// @param sequences for each entry its new sequence in the queue of the member, or [#NO_MEMBER],
  ///   or [#NO_ENTRY]
  record SharedAssigned(List<Long> sequences) implements Outcome {}

  /// The member has disconnected or unsubscribed.
  long NO_MEMBER = -1;

  /// The entry is no longer in the shared queue. In a cluster, another node may have been faster.
  long NO_ENTRY = -2;

  /// @param existed one for each entry
  record SharedRemoved(List<Boolean> existed) implements Outcome {}

  /// @param direct retained messages with QoS 0
  /// @param next the value of `after` for the next page; null: there are no more
  /// @param firstSequence of the entries that the other messages have in the session's queue
  /// @param endSequence one past the last of these entries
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

    /// As in release 1.1.0.
    public RetainedQueued(List<Message> direct, @Nullable String next) {
      this(direct, next, 0, 0);
    }

    public RetainedQueued withoutDirect() {
      return new RetainedQueued(List.of(), next, firstSequence, endSequence, true);
    }
  }

  /// @param messages how many were waiting in the queue
  record QueueDropped(int messages) implements Outcome {}

  /// @param next where the replay continues
  record ReplayAdvanced(ReplayPosition next) implements Outcome {}

  /// @param repeated whether the log had this entry before. Its commands must then be ignored
  record Begun(boolean repeated) implements Outcome {}

  /// Whether the packet ID, entry, user or document of the command existed.
  record Found(boolean found) implements Outcome {}
}
