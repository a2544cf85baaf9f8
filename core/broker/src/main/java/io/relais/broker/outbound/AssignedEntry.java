package io.relais.broker.outbound;

import io.relais.broker.routing.Subscription;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An entry of a shared queue that is assigned to a member. A QoS 1 entry for a transient member
/// stays in the store until the member acknowledges it or leaves. On a single node, the entry stays
/// in the shared queue. In a cluster, a command has moved it into the session's queue, so that no
/// other node sends it too.
///
/// @param moved the sequence in the session's queue; [#NOT_MOVED]: still in the shared queue
record AssignedEntry(Dispatcher dispatcher, QueueEntry entry, Subscription member, long moved) {
  static final long NOT_MOVED = -1;

  AssignedEntry movedTo(long sequence) {
    return new AssignedEntry(dispatcher, entry, member, sequence);
  }

  /// Whether it belongs to a `$queue` filter.
  boolean isNamed() {
    return member.stored.filter().kind() == SubscriptionFilter.Kind.QUEUE;
  }

  /// The member cannot get the entry, although its session continues. A named queue takes it back,
  /// and a shared group deletes it. Called on the loop of the member.
  void onNotSent() {
    if (isNamed()) {
      GroupMember.of(member).returnLater(this);
    } else {
      ticket().acknowledge();
    }
  }

  /// Returns entries of one queue in one step, so that they keep their order. Called on the loop of
  /// their member, whose session continues.
  static void returnTogether(List<AssignedEntry> entries) {
    AssignedEntry first = entries.getFirst();
    if (first.moved == NOT_MOVED) {
      first.dispatcher.onReturned(
          entries.stream().mapToLong(assigned -> assigned.entry.sequence()).toArray());
      return;
    }
    // In this order, so that a crash in between does not lose the messages.
    List<Message> messages = entries.stream().map(assigned -> assigned.entry.message()).toList();
    var putBack = new Command.PutBack(first.member.stored.filter(), messages);
    Consumer<Outcome> onStored =
        outcome -> {
          if (!first.isNamed() && !outcome.equals(new Outcome.Found(true))) { // its queue has ended
            messages.forEach(
                message ->
                    GroupMember.of(first.member).passOnWithoutQueue(message, putBack.filter()));
          }
        };
    first.member.session().loop().lane().submit(putBack, onStored);
    entries.forEach(assigned -> assigned.ticket().acknowledge());
  }

  Ticket ticket() {
    boolean mayLoseQueue = moved != NOT_MOVED && !isNamed();
    return new Ticket(
        dispatcher, entry.sequence(), member, moved, mayLoseQueue ? entry.message() : null);
  }

  /// The state kept for a sent entry until the member acknowledges it. Used on the member's loop.
  ///
  /// @param message null, to save memory, if the store can requeue the message
  record Ticket(
      Dispatcher dispatcher,
      long sequence,
      Subscription member,
      long moved,
      @Nullable Message message) {

    /// The memory of the message that this ticket keeps.
    int heldBytes() {
      return message == null ? 0 : message.bytes();
    }

    /// The member has finished with the entry, so it is deleted.
    void acknowledge() {
      if (moved == NOT_MOVED) {
        dispatcher.onAcknowledged(sequence);
      } else {
        GroupMember.of(member).acknowledgeMoved(moved);
      }
    }

    /// The member has left, so another one can get the entry.
    void giveBack() {
      if (moved == NOT_MOVED) {
        dispatcher.onReturned(sequence);
        return;
      }
      // The store requeues the entry when the session ends, if the shared queue still exists.
      SubscriptionFilter filter = member.stored.filter();
      Message heldMessage = message;
      if (heldMessage != null) {
        GroupMember.of(member).passOnWithoutQueue(heldMessage, filter);
      }
    }
  }
}
