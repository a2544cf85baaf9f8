package io.relais.broker.outbound;

import io.relais.broker.routing.Subscription;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An entry in the queue of a shared subscription that is assigned to one subscriber, the `member`.
/// If the member's session is not persistent, a QoS 1 entry stays in the store until the member
/// acknowledges it or leaves. On a single node, the entry stays in the shared queue. In a cluster,
/// a command has moved the entry into the session's queue, so that no other node sends it too.
///
/// @param moved the entry's sequence number in the session's queue, or [#NOT_MOVED] if the entry is
///   still in the shared queue
record AssignedEntry(Dispatcher dispatcher, QueueEntry entry, Subscription member, long moved) {
  static final long NOT_MOVED = -1;

  AssignedEntry movedTo(long sequence) {
    return new AssignedEntry(dispatcher, entry, member, sequence);
  }

  /// Whether the entry belongs to a named queue (a `$queue` filter).
  boolean isNamed() {
    return member.stored.filter().kind() == SubscriptionFilter.Kind.QUEUE;
  }

  /// Returns entries to the queue of their shared subscription all at once, so that they keep their
  /// order. All entries must come from the same queue and be assigned to the same subscriber.
  /// Called on the loop of that subscriber, whose session continues.
  static void returnTogether(List<AssignedEntry> entries) {
    AssignedEntry first = entries.getFirst();
    if (first.moved == NOT_MOVED) {
      first.dispatcher.onReturned(
          entries.stream().mapToLong(assigned -> assigned.entry.sequence()).toArray());
      return;
    }
    // The entries were moved into the session's queue. Put the messages back into the shared queue
    // before acknowledging them in the session's queue, so that a crash in between does not lose
    // them.
    List<Message> messages = entries.stream().map(assigned -> assigned.entry.message()).toList();
    int end = entries.size();
    for (Command.PutBack part : Command.PutBack.inParts(first.member.stored.filter(), messages)) {
      List<AssignedEntry> ofPart = entries.subList(end - part.messages().size(), end);
      end -= ofPart.size();
      GroupMember.of(first.member)
          .putBack(part, outcome -> ofPart.forEach(assigned -> assigned.onPutBack(outcome)));
    }
  }

  private void onPutBack(Outcome outcome) {
    // After a refusal, the entry stays in the session's queue, and returns when the session ends.
    if (outcome instanceof Outcome.Found(boolean hasQueue)) {
      if (!hasQueue && !isNamed()) {
        GroupMember.of(member).passOnWithoutQueue(entry.message(), member.stored.filter());
      }
      ticket().acknowledge();
    }
  }

  Ticket ticket() {
    boolean mayLoseQueue = moved != NOT_MOVED && !isNamed();
    return new Ticket(
        dispatcher, entry.sequence(), member, moved, mayLoseQueue ? entry.message() : null);
  }

  /// Tracks a queue entry that was sent to a shared subscription member, until the member
  /// acknowledges it. Used on the member's loop.
  ///
  /// @param message the message, or null (to save memory) if the store can requeue it
  record Ticket(
      Dispatcher dispatcher,
      long sequence,
      Subscription member,
      long moved,
      @Nullable Message message) {

    /// Returns the size of the message that this ticket holds, or 0 if it holds none.
    int heldBytes() {
      return message == null ? 0 : message.heapBytes();
    }

    /// Deletes the queue entry, because the subscriber has finished with it.
    void acknowledge() {
      if (moved == NOT_MOVED) {
        dispatcher.onAcknowledged(sequence);
      } else {
        GroupMember.of(member).acknowledgeMoved(moved);
      }
    }

    /// Releases the queue entry after its subscriber has left, so that another member of the shared
    /// subscription can receive it.
    void giveBack() {
      if (moved == NOT_MOVED) {
        dispatcher.onReturned(sequence);
        return;
      }
      // The store requeues the entry when the session ends, but only if the shared subscription
      // still has a queue. Otherwise, give the message directly to another subscriber.
      SubscriptionFilter filter = member.stored.filter();
      Message heldMessage = message;
      if (heldMessage != null) {
        GroupMember.of(member).passOnWithoutQueue(heldMessage, filter);
      }
    }
  }
}
