package io.relais.broker.forwarding;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import org.jspecify.annotations.Nullable;

/// The kinds of frames that nodes send each other on their direct links. The first byte of a frame
/// is the position of its kind in this list, so add new ones at the end.
enum Frame {
  /// Filters that have subscribers on the sender.
  SUBSCRIBED,
  UNSUBSCRIBED,
  /// A shared group, and the number of its members on the sender.
  MEMBERS,
  /// The sender has sent all its filters and groups on this link.
  TOLD_ALL,
  /// The messages of one turn of one loop.
  MESSAGES,
  /// The position that the receiver must apply before it delivers the next messages.
  AFTER,
  /// The position up to which the sender has the messages for its members, see
  /// [UnconfirmedMessages].
  REACHED,
  /// See [Barrier#announce].
  ANNOUNCE,
  /// See [Barrier#catchUp].
  CATCH_UP,
  /// See [Barrier#takeOver].
  TAKE_OVER,
  /// The response to one of the three requests above.
  ANSWER,
  /// How much of their rate limits users and addresses have used on the sender.
  RATES,
  /// The sender supports [#FORWARD] and [#FORWARD_CONFIRMED].
  CONFIRMS,
  /// The QoS 1 messages of one turn of one loop, see [DirectForwarder].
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

  /// @return null for a kind that a later version has added
  static @Nullable Frame read(ByteReader frame) {
    int kind = frame.u1();
    return kind < ALL.length ? ALL[kind] : null;
  }
}
