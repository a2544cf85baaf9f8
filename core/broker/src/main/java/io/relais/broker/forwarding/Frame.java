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
  /// A shared group, and its number of members on the sending node.
  MEMBERS,
  /// The sender has sent all its filters and groups on this link.
  TOLD_ALL,
  /// The messages from one turn of one loop.
  MESSAGES,
  /// The position that the receiver must apply before it delivers the next messages.
  AFTER,
  /// The log position up to which the sender has received the messages for its shared group
  /// members, see [UnconfirmedMessages].
  REACHED,
  /// See [Barrier#announce].
  ANNOUNCE,
  /// See [Barrier#catchUp].
  CATCH_UP,
  /// See [Barrier#takeOver].
  TAKE_OVER,
  /// The response to one of the three requests above.
  ANSWER,
  /// How much of their rate limits users and addresses have consumed on the sending node.
  RATES,
  /// The sender supports [#FORWARD] and [#FORWARD_CONFIRMED].
  CONFIRMS,
  /// The QoS 1 messages from one turn of one loop, see [DirectForwarder].
  FORWARD,
  /// Confirms that the sender has passed the messages of a [#FORWARD] frame to its subscribers.
  FORWARD_CONFIRMED;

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
