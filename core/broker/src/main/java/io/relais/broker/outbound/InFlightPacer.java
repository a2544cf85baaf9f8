package io.relais.broker.outbound;

/// Limits the QoS 1 and 2 messages in flight to about the number that a client reads in half a
/// second, or in twice its latency. SUBACK and PINGRESP cannot overtake earlier output, so more
/// messages in flight would only delay these responses.
///
/// The *latency* is how long the client takes to acknowledge a message that has no other messages
/// ahead of it. The latency is short for a slow reader, whose acknowledgements are late only
/// because messages queue up. It is long for a distant client, and for a consumer that acknowledges
/// each message after processing it. Both of these need many messages in flight to keep up.
///
/// Only messages sent after the latest acknowledged message count toward the limit. The client has
/// read the earlier messages, even if it never acknowledges them.
///
/// Owner: the session's loop.
final class InFlightPacer {
  /// The lowest in-flight limit that pacing sets, in messages. It equals Mosquitto's in-flight
  /// limit.
  static final int LIMIT_MIN = 20;

  static final long SILENCE_MILLIS = 1_000;

  private static final long INTERVAL_MILLIS_MIN = 250;
  private static final long HEADER_BYTES = 32; // header size of a typical PUBLISH

  /// The number of round trips between latency probes. A probe measures the client's latency by
  /// sending a message with no others ahead of it. That pauses sending for one round trip, so
  /// probes must be rare.
  private static final int ROUND_TRIPS_PER_PROBE = 10;

  private int sent; // `sent` and `acked` may overflow, because only their difference matters
  private int acked;
  private long sentBytes;
  private long ackedBytes;
  private int limit = LIMIT_MIN;
  // limit on the bytes in flight, which applies only once `LIMIT_MIN` messages are in flight
  private long limitBytes;
  private int granted; // raised limit for a client that sends no acks
  private long silentSinceMillis;

  private int acksInInterval;
  private long intervalBeginBytes;
  private long intervalBeginMillis;

  private long lastAckMillis;
  private long latencyMillis;
  private boolean isProbing; // the next message waits until no other message is ahead of it
  private long nextProbeMillis;

  /// How many more messages may be sent, provided that they stay within the byte limit.
  int room() {
    return Math.max(0, Math.max(measuredLimit(), granted) - (sent - acked));
  }

  /// Whether the in-flight limit that was derived from the client's acks allows another message.
  /// Ignores the increase that [#onWaited] grants to a client that sends no acks.
  boolean hasMeasuredRoom() {
    return sent - acked < measuredLimit();
  }

  private int measuredLimit() {
    if (isProbing) {
      return 1;
    }
    return sentBytes - ackedBytes < limitBytes ? limit : LIMIT_MIN;
  }

  void onSent(Window.Sent message) {
    if (sent == acked) {
      silentSinceMillis = message.millis;
      isProbing = false;
    }
    sentBytes += HEADER_BYTES + message.payloadBytes;
    message.number = ++sent;
    message.bytesSoFar = sentBytes;
  }

  /// Called when the client has finished with a message. At QoS 2, that is on PUBCOMP, because many
  /// client libraries pass the message to the application only on PUBREL.
  void onAck(Window.Sent message, long nowMillis) {
    // measure at most once per millisecond, because a fast client sends hundreds of acks at once
    if (nowMillis != lastAckMillis) {
      measure(message, nowMillis);
    }
    if (message.bytesSoFar > ackedBytes) {
      acked = message.number;
      ackedBytes = message.bytesSoFar;
    }
    limit = Math.max(limit, Math.min(2 * ++acksInInterval, Window.IDS));
    limitBytes = Math.max(limitBytes, 2 * (ackedBytes - intervalBeginBytes));
  }

  private void measure(Window.Sent message, long nowMillis) {
    // Update the latency estimate. The lower bound is `dueMillis`, the time since the message was
    // sent or since the previous ack, whichever is later. The upper bound is the round-trip time.
    // Both are equal for a message that had no other messages ahead of it.
    long roundTripMillis = nowMillis - message.millis;
    long dueMillis = nowMillis - Math.max(message.millis, lastAckMillis);
    latencyMillis = Math.max(latencyMillis, dueMillis);
    // only an in-order ack may lower the estimate, because an ack that overtakes others is
    // unusually fast
    if (message.number == acked + 1) {
      latencyMillis = Math.min(latencyMillis, roundTripMillis);
    }
    long intervalMillis = Math.max(INTERVAL_MILLIS_MIN, latencyMillis);
    lastAckMillis = nowMillis;
    silentSinceMillis = nowMillis;
    granted = 0;

    // A round trip that is much longer than the latency estimate means that messages are queuing
    // up, or that the estimate is outdated. To find out which, send the next message with no others
    // ahead of it.
    if (2 * roundTripMillis > 3 * intervalMillis && nowMillis >= nextProbeMillis && room() == 0) {
      isProbing = true;
      nextProbeMillis = nowMillis + ROUND_TRIPS_PER_PROBE * roundTripMillis;
    }
    if (nowMillis - intervalBeginMillis >= intervalMillis) {
      intervalBeginMillis = nowMillis;
      intervalBeginBytes = ackedBytes;
      acksInInterval = 0;
      limit = Math.max(LIMIT_MIN, limit - limit / 4);
      limitBytes -= limitBytes / 4;
    }
  }

  /// Called when messages are waiting and the socket has accepted all output. The client may be
  /// collecting a batch before it acknowledges anything. So the in-flight limit doubles after each
  /// [#SILENCE_MILLIS] without an ack, until the next ack arrives.
  void onWaited(long nowMillis) {
    if (room() == 0 && nowMillis - silentSinceMillis >= SILENCE_MILLIS) {
      silentSinceMillis = nowMillis;
      isProbing = false;
      granted = Math.min(Window.IDS, 2 * Math.max(measuredLimit(), granted));
    }
  }

  /// How many later messages the client is known to have read. Negative if the client is not known
  /// to have read `message` itself.
  int readSince(Window.Sent message) {
    return acked - message.number;
  }
}
