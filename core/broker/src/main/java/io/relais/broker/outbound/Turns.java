package io.relais.broker.outbound;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whose messages a client that is behind gets next. There is one rule for all sources:
/// they stand in one [Line], in order of arrival.
///
/// - A waiting message has its own place in the line. A QoS 0 message overtakes QoS 1 and 2
///   messages only while these cannot be sent, and nothing overtakes a QoS 0 message.
/// - A source whose messages wait in the store (a subscription's retained messages, a replay, or
///   the queue of a shared subscription) holds one [Place] for all of them. When the line has
///   reached that place, the source gets a [Turn], in which it may add some messages to the line.
///
/// So a client that does not read or acknowledge gets no turns, and a client that keeps up needs
/// none.
///
/// Owner: the session's loop. Limits: a turn has at most as many messages as are waiting, and at
/// most [#MESSAGES_MAX] messages and [#BYTES_MAX] bytes.
final class Turns {
  private static final int MESSAGES_MAX = 256;
  private static final long BYTES_MAX = 1 << 20;

  /// The messages that wait for a client. QoS 0 messages are numbered in order of arrival, and QoS
  /// 1 and 2 messages have a numbering of their own.
  interface Line {
    /// Returns the position of the first waiting message with this QoS.
    long firstWaiting(int qos);

    /// Returns the position that the next message with this QoS gets.
    long endOfWaiting(int qos);

    /// Whether the socket, the node's memory, and for QoS 1 and 2 the window have room for a
    /// message.
    boolean canTake(int qos);

    /// Whether the first waiting QoS 1 or 2 message needs nothing but room in the socket.
    boolean canAdvance();

    /// Returns how many messages may wait before the line is full.
    int messagesMax();

    /// Returns how many bytes may wait, or 0 while the node is short of memory for messages.
    long bytesMax();
  }

  /// What a source may add to the line. It always has room for one message.
  ///
  /// Owner: the source.
  static final class Turn {
    private long messagesLeft;
    private long bytesLeft;

    private Turn(long messages, long bytes) {
      messagesLeft = Math.max(1, messages);
      bytesLeft = Math.max(1, bytes);
    }

    boolean hasRoom() {
      return messagesLeft > 0 && bytesLeft > 0;
    }

    void take(int messages, long bytes) {
      messagesLeft -= messages;
      bytesLeft -= bytes;
    }
  }

  /// The place of a source in the line. Any thread may call [#turn] and [#discardTurn].
  final class Place {
    private boolean isWaiting;
    private int qos;
    private long qos0End;
    private long end;
    private volatile @Nullable Turn turn;

    /// Goes to the end of the line, unless the source is already waiting.
    void await(int sourceQos) {
      if (!isWaiting) {
        isWaiting = true;
        qos = sourceQos;
        qos0End = line.endOfWaiting(0);
        end = line.endOfWaiting(1);
      }
    }

    /// Gives up the place and its turn, because the source has added messages.
    void leave() {
      isWaiting = false;
      if (turn != null) {
        discardTurn();
      }
    }

    /// Returns the latest turn, or null if the line has not reached this place.
    @Nullable Turn turn() {
      return turn;
    }

    void discardTurn() {
      turn = null;
    }

    /// Must be called if the source ends before its session.
    void close() {
      places.remove(this);
    }

    private boolean isReached() {
      return isWaiting
          && line.firstWaiting(0) >= qos0End
          && (qos == 0 || line.firstWaiting(1) >= end)
          && line.canTake(qos);
    }
  }

  private final Line line;
  private List<Place> places = List.of();

  Turns(Line line) {
    this.line = line;
  }

  /// Whether a QoS 0 message must wait for an earlier QoS 1 or 2 message.
  ///
  /// @param behind the end of the waiting QoS 1 and 2 messages when the QoS 0 message arrived
  boolean mustWait(long behind) {
    return line.firstWaiting(1) < behind && line.canAdvance();
  }

  /// Whether so many messages are waiting that a source should add only one at a time, because
  /// others would soon be dropped.
  boolean isNearLimit(long messages) {
    return messages >= line.messagesMax() - line.messagesMax() / 4;
  }

  Place newPlace() {
    if (places.isEmpty()) {
      places = new ArrayList<>(1);
    }
    var place = new Place();
    places.add(place);
    return place;
  }

  /// Gives a turn to each source whose place the line has reached. Called when the client may have
  /// gained room, before waiting messages use it.
  void grant() {
    for (int i = 0; i < places.size(); i++) {
      Place place = places.get(i);
      if (place.isReached()) {
        // Together, the turns take at most a quarter of the limits.
        int parts = 4 * places.size();
        long messages =
            isNearLimit(waiting(1)) ? 1 : Math.min(waiting(0) + waiting(1), MESSAGES_MAX);
        place.isWaiting = false;
        place.turn =
            new Turn(
                Math.min(messages, line.messagesMax() / parts),
                Math.min(BYTES_MAX, line.bytesMax() / parts));
      }
    }
  }

  private long waiting(int qos) {
    return line.endOfWaiting(qos) - line.firstWaiting(qos);
  }
}
