package io.relais.broker.view;

import org.jspecify.annotations.Nullable;

/// A subscriber that was slow within the window.
///
/// @param latencyMillis the longest time until a message was acknowledged, or at QoS 0 until it was
///   written; 0: no message reached the threshold
/// @param topic of that message
/// @param times how often the threshold was reached
/// @param waitingMessages without those in flight
/// @param waitingInMemory how many of them are not in the store
/// @param growth by how many messages the backlog grew in `growthMillis`; negative: it shrank
/// @param atMillis log time of the last measurement
public record SlowSubscriber(
    String clientId,
    long latencyMillis,
    @Nullable String topic,
    long times,
    long waitingMessages,
    int waitingInMemory,
    int inFlightMessages,
    long growth,
    long growthMillis,
    long atMillis) {

  /// Corrects the count of the loop, which includes messages that the store has dropped since.
  ///
  /// @param messages that the store still holds
  public SlowSubscriber withStored(int messages) {
    long waiting = Math.min(waitingMessages, (long) waitingInMemory + messages);
    return new SlowSubscriber(
        clientId,
        latencyMillis,
        topic,
        times,
        waiting,
        waitingInMemory,
        inFlightMessages,
        Math.min(growth, waiting),
        growthMillis,
        atMillis);
  }

  /// Messages per second.
  public double growthPerSecond() {
    return growthMillis <= 0 ? 0 : growth * 1000.0 / growthMillis;
  }
}
