package io.relais.broker.forwarding;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import org.jspecify.annotations.Nullable;

/// The kinds of frames that nodes send each other on their direct links. The first byte of a frame
/// is the ordinal of its kind, so add new kinds at the end.
enum Frame {
  /// Filters that have subscribers on the sending node.
  SUBSCRIBED,
  UNSUBSCRIBED,
  /// A shared subscription, and its number of members on the sending node.
  MEMBERS,
  /// The sender has sent all its topic filters and shared subscriptions on this link.
  TOLD_ALL,
  /// The messages that one event loop has collected for the receiver in one iteration.
  MESSAGES,
  /// Makes the receiver wait until it has applied the log up to a given position, so that the
  /// messages after this frame do not overtake messages in the log.
  AFTER,
  /// Confirms that the sender has received all messages for its members of shared subscriptions, up
  /// to a Raft log position. The receiver can then stop tracking these messages in
  /// [UnconfirmedMessages].
  REACHED,
  /// Requests confirmation that the receiver knows the sender's subscriptions, see
  /// [Barrier#announce].
  ANNOUNCE,
  /// Asks the receiver to forward and store everything that its clients have sent so far, see
  /// [Barrier#catchUp].
  CATCH_UP,
  /// Asks the receiver to end a client's older connection, see [Barrier#takeOver].
  TAKE_OVER,
  /// The response to [#ANNOUNCE], [#CATCH_UP] or [#TAKE_OVER].
  ANSWER,
  /// The rate limit usage of each user and address on the sending node.
  RATES,
  /// The sender supports [#FORWARD] and [#FORWARD_CONFIRMED].
  CONFIRMS,
  /// The QoS 1 messages that one event loop forwards in one iteration, bypassing the Raft log. See
  /// [DirectForwarder].
  FORWARD,
  /// Confirms that the sender has passed the messages of a [#FORWARD] frame to its subscribers.
  FORWARD_CONFIRMED,
  /// The sender can read a [Handovers] prefix before a message in [#MESSAGES].
  READS_HANDOVERS,
  /// Asks whether a shared subscription has an idle member on the receiver, see [IdleMembers].
  FIND_IDLE,
  /// The response to [#FIND_IDLE], if there is such a member.
  HAS_IDLE,
  /// A [RefusedEntry].
  REFUSED_ENTRY;

  private static final Frame[] ALL = values();

  /// Starts a frame of this kind.
  ByteWriter begin() {
    return begin(new ByteWriter(64));
  }

  ByteWriter begin(ByteWriter reused) {
    return reused.clear().u1(ordinal());
  }

  /// Reads the kind of a frame. Returns null for a kind that was added in a later version.
  static @Nullable Frame read(ByteReader frame) {
    int kind = frame.u1();
    return kind < ALL.length ? ALL[kind] : null;
  }
}
