package io.relais.broker;

/// How many QoS 1 and 2 messages may be on their way to a client: about what it reads in half a
/// second, or in two round trips. An answer to the client cannot overtake what was written before,
/// so more would only delay its SUBACK and PINGRESP.
///
/// Only messages after the latest answered one count. The client has read the others, even if it
/// never acknowledges them.
///
/// Owner: the session's loop.
final class Pace {
  /// As many as mosquitto allows.
  static final int LEAST = 20;

  static final long SILENCE_MILLIS = 1_000;

  private static final long INTERVAL_MILLIS_MIN = 250;
  private static final long HEAD_BYTES = 32; // of a usual PUBLISH

  private int sent; // these two may overflow, because only their difference counts
  private int answered;
  private long sentBytes;
  private long answeredBytes;
  private int limit = LEAST;
  private long limitBytes; // beyond the least number
  private int granted; // to a silent client
  private int answersInInterval;
  private long intervalBeginBytes;
  private long intervalEndMillis;
  private long roundTripMillis = Long.MAX_VALUE; // the shortest
  private long silentSinceMillis;

  /// How many more may be sent, if they are small.
  int room() {
    return Math.max(0, Math.max(measuredLimit(), granted) - (sent - answered));
  }

  /// Whether there is room without what [#onWaited] has granted.
  boolean hasMeasuredRoom() {
    return sent - answered < measuredLimit();
  }

  private int measuredLimit() {
    return sentBytes - answeredBytes < limitBytes ? limit : LEAST;
  }

  void onSent(Window.Sent message) {
    if (sent == answered) {
      silentSinceMillis = message.millis;
    }
    sentBytes += HEAD_BYTES + message.payloadBytes;
    message.number = ++sent;
    message.bytesSoFar = sentBytes;
  }

  /// The client has sent its first answer to a message.
  void onAnswer(Window.Sent message, long nowMillis) {
    roundTripMillis = Math.min(roundTripMillis, nowMillis - message.millis);
    if (nowMillis >= intervalEndMillis) {
      intervalEndMillis = nowMillis + Math.max(INTERVAL_MILLIS_MIN, roundTripMillis);
      intervalBeginBytes = answeredBytes;
      answersInInterval = 0;
      limit = Math.max(LEAST, limit - limit / 4);
      limitBytes -= limitBytes / 4;
    }
    if (message.bytesSoFar > answeredBytes) {
      answered = message.number;
      answeredBytes = message.bytesSoFar;
    }
    limit = Math.clamp(2L * ++answersInInterval, limit, Window.IDS);
    limitBytes = Math.max(limitBytes, 2 * (answeredBytes - intervalBeginBytes));
    granted = 0;
    silentSinceMillis = nowMillis;
  }

  /// Messages wait, and the client has taken all that was sent. It may collect a batch before it
  /// acknowledges any, so it gets more and more, until its next answer.
  void onWaited(long nowMillis) {
    if (room() == 0 && nowMillis - silentSinceMillis >= SILENCE_MILLIS) {
      silentSinceMillis = nowMillis;
      granted = Math.min(Window.IDS, 2 * Math.max(measuredLimit(), granted));
    }
  }

  /// How many messages the client is known to have read after this one; negative: not even this.
  int readSince(Window.Sent message) {
    return answered - message.number;
  }
}
