package io.relais.systemtests.durability.lives;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.concurrent.TimeUnit;

/// A message that a client published, or its will, and what may become of it. All times are those
/// of [System#nanoTime()].
///
/// Owner: the thread that runs the lives.
final class Message {
  /// What the client may believe.
  enum Fate {
    /// Nobody answered for it: it comes or not.
    MAY,
    /// It was acknowledged, or is a will that is due.
    MUST,
    /// It was refused, or is the will of a client that said goodbye.
    NEVER
  }

  static final long NOT_YET = Long.MAX_VALUE;

  /// By how much the clocks of broker and test may differ.
  static final long CLOCK_NANOS = 100_000_000;

  final String publisher;
  final int number;
  final String topic;
  final int qos;
  private final int padding;

  Fate fate = Fate.MAY;

  /// How often it was sent: at QoS 1 the broker cannot know that all of them are one.
  int copies;

  /// It is in no queue before.
  long earliestNanos;

  /// It should be in all queues from then on; it is not if no broker ran.
  long dueNanos = NOT_YET;

  /// It is in all queues by now, where it ever comes to one.
  long queuedNanos = NOT_YET;

  /// In seconds; 0: never.
  int expirySeconds;

  int delaySeconds;

  /// Of those on one topic, it comes after what was sent before it.
  boolean isOrdered = true;

  long sentNanos;

  /// What was known of the rules when it was sent.
  int rules;

  /// @param number grows with each message of this publisher
  Message(String publisher, int number, String topic, int qos) {
    this.publisher = publisher;
    this.number = number;
    this.topic = topic;
    this.qos = qos;
    this.padding = number % 13 == 0 ? 5_000 : number % 7;
  }

  /// What it is known by.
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

  /// It is sent now, for the first time or again.
  void sent() {
    long now = System.nanoTime();
    if (copies++ == 0) {
      sentNanos = now;
      earliestNanos = now + TimeUnit.SECONDS.toNanos(delaySeconds);
    }
  }

  /// The broker has it.
  void acknowledged() {
    long now = System.nanoTime();
    fate = Fate.MUST;
    dueNanos = now + TimeUnit.SECONDS.toNanos(delaySeconds);
    if (delaySeconds == 0) {
      queuedNanos = Math.min(queuedNanos, now);
    }
  }

  /// Whether anybody has got it, if it is a will.
  boolean hasArrived() {
    return queuedNanos != NOT_YET;
  }

  /// Whether it may have expired by then.
  boolean mayBeOver(long nanos) {
    return expirySeconds > 0
        && nanos - earliestNanos >= TimeUnit.SECONDS.toNanos(expirySeconds) - CLOCK_NANOS;
  }

  /// Whether it has expired by then, however slowly the broker took it.
  boolean isOver(long nanos) {
    return expirySeconds > 0
        && dueNanos != NOT_YET
        && nanos - dueNanos > TimeUnit.SECONDS.toNanos(expirySeconds) + CLOCK_NANOS;
  }

  @Override
  public String toString() {
    return "%s on %s (QoS %d, sent %d times, %s)".formatted(name(), topic, qos, copies, fate);
  }
}
