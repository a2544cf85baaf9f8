package io.relais.features.telemetry.stream;

import io.relais.spi.Sink;
import io.relais.telemetry.history.History;
import io.relais.telemetry.rule.Libraries;
import io.relais.telemetry.rule.Rule;
import java.time.Duration;
import java.util.List;

/// The section `telemetry` of the configuration.
///
/// @param backlogBytes how much may wait in all streams together
/// @param backlogAge how long a message may wait
public record TelemetrySettings(
    List<Rule> rules,
    List<NamedSink> sinks,
    History.Settings history,
    long backlogBytes,
    Duration backlogAge,
    Libraries libraries,
    int payloadBytesMax) {
  /// A configured sink.
  ///
  /// @param type as in the configuration
  /// @param batchPoints a batch ends with the message that reaches this number
  /// @param batchTime how long a smaller batch waits for more
  public record NamedSink(
      String name, String type, Sink.Settings destination, int batchPoints, Duration batchTime) {}
}
