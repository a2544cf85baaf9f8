package io.relais.features.telemetry.stream;

import io.relais.spi.Sink;
import io.relais.telemetry.history.History;
import io.relais.telemetry.rule.Libraries;
import io.relais.telemetry.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The section `telemetry` of the configuration.
///
/// @param backlogBytes how much may wait in all streams together
/// @param backlogAge how long a message may wait
/// @param deviceRules the names of those rules that have one device each
/// @param sinkTags the tags that sinks get with each point, by rule
public record TelemetrySettings(
    List<Rule> rules,
    List<NamedSink> sinks,
    History.Settings history,
    long backlogBytes,
    Duration backlogAge,
    Libraries libraries,
    int payloadBytesMax,
    Set<String> deviceRules,
    Map<String, Map<String, String>> sinkTags) {
  /// A configured sink.
  ///
  /// @param type as in the configuration
  /// @param batchPoints a batch ends with the message that reaches this number
  /// @param batchTime how long a smaller batch waits for more
  public record NamedSink(
      String name, String type, Sink.Settings destination, int batchPoints, Duration batchTime) {}

  /// With those rules of devices whose names are free.
  public TelemetrySettings with(List<Rule> ofDevices, Map<String, Map<String, String>> tags) {
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    rules.forEach(rule -> taken.add(rule.name()));
    List<Rule> added = ofDevices.stream().filter(rule -> !taken.contains(rule.name())).toList();
    return new TelemetrySettings(
        Stream.concat(rules.stream(), added.stream()).toList(),
        sinks,
        history,
        backlogBytes,
        backlogAge,
        libraries,
        payloadBytesMax,
        added.stream().map(Rule::name).collect(Collectors.toSet()),
        tags);
  }
}
