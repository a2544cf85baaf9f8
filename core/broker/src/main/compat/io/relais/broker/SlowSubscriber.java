package io.relais.broker;

import io.relais.broker.released.Conversion;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.SlowSubscriber]
@Deprecated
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
  public double growthPerSecond() {
    return Conversion.to(io.relais.broker.view.SlowSubscriber.class, this).growthPerSecond();
  }
}
