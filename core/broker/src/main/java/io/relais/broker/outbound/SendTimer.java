package io.relais.broker.outbound;

import io.relais.broker.loop.Loop;
import io.relais.broker.trace.Timeline;

/// Measures how long a client takes to acknowledge messages, and reports slow messages to
/// [SlowSubscribers]. Only one QoS 1 or 2 message is measured at a time, until that message or a
/// later one is acknowledged.
///
/// Owner: the session's loop.
final class SendTimer {
  private static final long NONE = -1;

  private final Outbound outbound;
  private final Loop loop;
  private final SlowSubscribers slow;
  private long sequence = NONE;
  private long sinceMillis;
  // the waiting time at which the measured message is next reported as slow
  private long nextReportMillis;
  private String topic = ""; // shortened, because no budget counts it
  // messages are waiting for the client, and `SlowSubscribers` has been notified
  private boolean lags;

  SendTimer(Loop loop, Outbound outbound, SlowSubscribers slow) {
    this.outbound = outbound;
    this.loop = loop;
    this.slow = slow;
  }

  /// Starts measuring a sent message. If another message is already being measured, the call
  /// normally costs only one comparison.
  void onSent(long sentSequence, long sentSinceMillis, String sentTopic) {
    if (!slow.isOn()) {
      return;
    }
    if (sequence == NONE) {
      sequence = sentSequence;
      sinceMillis = sentSinceMillis;
      nextReportMillis = slow.thresholdMillis();
      topic = Timeline.shortened(sentTopic);
      return;
    }
    long took = loop.nowMillis() - sinceMillis;
    // report the measured message as slow now, because its ack may take much longer
    if (took >= nextReportMillis) {
      nextReportMillis = 2 * took;
      slow.onLatency(outbound, took, topic, loop.nowMillis());
    }
  }

  void onAcknowledged(long acknowledged) {
    if (sequence != NONE && acknowledged >= sequence) {
      sequence = NONE;
      reportIfSlow(sinceMillis, topic);
    }
  }

  /// Stops measuring a message that was dropped instead of sent.
  void onDropped(long dropped) {
    if (dropped == sequence) {
      sequence = NONE;
    }
  }

  void onAllDropped() {
    sequence = NONE;
  }

  void reportIfSlow(long waitsSinceMillis, String ofTopic) {
    long took = loop.nowMillis() - waitsSinceMillis;
    if (took >= slow.thresholdMillis()) {
      slow.onLatency(outbound, took, ofTopic, loop.nowMillis());
    }
  }

  /// Reports the current measurement, even if it is not finished.
  void reportIfSlow() {
    if (sequence != NONE) {
      reportIfSlow(sinceMillis, topic);
    }
  }

  /// Called when messages are waiting for the client.
  void onLag() {
    if (!lags && slow.isOn()) {
      lags = true;
      slow.onLag(outbound, loop.nowMillis());
    }
  }

  void onLagForgotten() {
    lags = false;
  }
}
