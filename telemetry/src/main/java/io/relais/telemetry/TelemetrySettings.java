package io.relais.telemetry;

import io.relais.telemetry.history.HistoryLimits;
import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.sink.Destination;
import java.time.Duration;
import java.util.List;

/// The section `telemetry` of the configuration.
///
/// @param backlogBytes how much may wait in all streams together
/// @param backlogAge how long a message may wait
public record TelemetrySettings(
    List<Rule> rules,
    List<NamedSink> sinks,
    HistoryLimits history,
    long backlogBytes,
    Duration backlogAge) {
  /// A configured sink.
  ///
  /// @param batchPoints a batch ends with the message that reaches this number
  /// @param batchTime how long a smaller batch waits for more
  public record NamedSink(
      String name, Destination destination, int batchPoints, Duration batchTime) {}
}
