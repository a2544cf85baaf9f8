package io.relais.broker.view;

import org.jspecify.annotations.Nullable;

/// A subscriber that was recently slow to receive its messages.
///
/// @param latencyMillis the longest time until a message was acknowledged (at QoS 0, until it was
///   written), or 0 if no message reached the latency threshold
/// @param topic the topic of the slowest message
/// @param times how often the latency threshold was reached
/// @param waitingMessages the number of waiting messages, excluding messages in flight
/// @param waitingInMemory how many of the waiting messages are in memory rather than in the store
/// @param growth by how many messages the backlog grew in `growthMillis`, or a negative number if
///   it shrank
/// @param atMillis the time of the last measurement, on the store's clock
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

  /// Returns a copy with a corrected number of waiting messages. The original number comes from the
  /// session's event loop, and can include queued messages that the store has since dropped.
  ///
  /// @param messages the number of messages that the store still holds for the session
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

  /// Returns the growth of the backlog, in messages per second.
  public double growthPerSecond() {
    return growthMillis <= 0 ? 0 : growth * 1000.0 / growthMillis;
  }
}
