package io.relais.features.discovery;

import io.relais.api.DiscoveredDevice.Availability;
import java.util.List;
import java.util.Map;

/// Defines how to decide whether a value is still valid.
///
/// @param expiresMillis how long the value stays valid without a message, or 0 if it never expires
/// @param offMillis the delay after which "on" automatically becomes "off", or 0 for never
record Liveness(Mode mode, List<Signal> signals, long expiresMillis, long offMillis) {
  static final int SIGNALS_MAX = 16;

  /// Which availability topics must report online: the one with the latest message, all of them, or
  /// any of them.
  enum Mode {
    LATEST,
    ALL,
    ANY
  }

  /// An availability topic, and what its payloads mean.
  record Signal(ValueSource source, Map<String, Availability> meanings) {
    static Signal of(ValueSource source, String online, String other, Availability meaning) {
      return new Signal(
          source,
          online.equals(other) ? Map.of() : Map.of(online, Availability.ONLINE, other, meaning));
    }
  }

  Liveness(Signal only) {
    this(Mode.ALL, List.of(only), 0, 0);
  }
}
