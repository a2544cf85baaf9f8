package io.relais.systemtests.durability.lives;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.concurrent.TimeUnit;

/// A published message or a will, and its expected outcome. All times are [System#nanoTime()]
/// values.
///
/// Owner: the thread that runs [Lives].
final class Message {
  /// Whether the message must be delivered, based on what its publisher knows.
  enum Fate {
    /// The message was not acknowledged, so it may or may not arrive.
    MAY,
    /// The message was acknowledged, or is a will that is due.
    MUST,
    /// The message was refused, or is the will of a client that sent DISCONNECT.
    NEVER
  }

  static final long NOT_YET = Long.MAX_VALUE;

  /// The maximum difference between the broker's clock and the test's clock.
  static final long CLOCK_NANOS = 100_000_000;

  final String publisher;
  final int number;
  final String topic;
  final int qos;
  private final int padding;

  Fate fate = Fate.MAY;

  /// How often the message was sent. At QoS 1, the broker cannot recognize the copies as
  /// duplicates.
  int copies;

  /// The earliest time at which the message can be in any subscriber's queue.
  long earliestNanos;

  /// The time from which the message should be in the queues of all its subscribers, provided that
  /// a broker was running.
  long dueNanos = NOT_YET;

  /// The time by which the broker is known to have queued the message for every subscriber that
  /// will ever get it.
  long queuedNanos = NOT_YET;

  /// The message expiry in seconds, or 0 if the message never expires.
  int expirySeconds;

  int delaySeconds;

  /// Whether the message must arrive after the messages that were sent earlier on the same topic.
  boolean isOrdered = true;

  long sentNanos;

  /// The version of the access rules when the message was sent.
  int rules;

  /// @param number a sequence number that increases with each message from this publisher
  Message(String publisher, int number, String topic, int qos) {
    this.publisher = publisher;
    this.number = number;
    this.topic = topic;
    this.qos = qos;
    this.padding = number % 13 == 0 ? 5_000 : number % 7;
  }

  /// Returns the name that identifies the message.
  String name() {
    return publisher + "#" + number;
  }

  byte[] payload() {
    return (name() + " " + "x".repeat(padding)).getBytes(US_ASCII);
  }

  static String name(byte[] payload) {
    String text = new String(payload, US_ASCII);
    int end = text.indexOf(' ');
    return end < 0 ? text : text.substring(0, end);
  }

  /// Records that the message is being sent or resent.
  void sent() {
    long now = System.nanoTime();
    if (copies++ == 0) {
      sentNanos = now;
      earliestNanos = now + TimeUnit.SECONDS.toNanos(delaySeconds);
    }
  }

  /// Records that the broker has acknowledged the message.
  void acknowledged() {
    long now = System.nanoTime();
    fate = Fate.MUST;
    dueNanos = now + TimeUnit.SECONDS.toNanos(delaySeconds);
    if (delaySeconds == 0) {
      queuedNanos = Math.min(queuedNanos, now);
    }
  }

  /// For a will, whether any subscriber has received it.
  boolean hasArrived() {
    return queuedNanos != NOT_YET;
  }

  /// Whether the message may have expired by the given time.
  boolean mayBeExpired(long nanos) {
    return expirySeconds > 0
        && nanos - earliestNanos >= TimeUnit.SECONDS.toNanos(expirySeconds) - CLOCK_NANOS;
  }

  /// Whether the message has certainly expired by the given time, even if the broker accepted it at
  /// the latest possible moment.
  boolean isExpired(long nanos) {
    return expirySeconds > 0
        && dueNanos != NOT_YET
        && nanos - dueNanos > TimeUnit.SECONDS.toNanos(expirySeconds) + CLOCK_NANOS;
  }

  @Override
  public String toString() {
    return "%s on %s (QoS %d, sent %d times, %s)".formatted(name(), topic, qos, copies, fate);
  }
}
