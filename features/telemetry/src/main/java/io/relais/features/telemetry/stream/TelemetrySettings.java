package io.relais.features.telemetry.stream;

import io.relais.broker.limit.MessageLimits;
import io.relais.broker.settings.TopicOptions;
import io.relais.rules.history.History;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Rule;
import io.relais.spi.Sink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The `telemetry` section of the configuration.
///
/// @param backlogBytes the maximum total size of the messages that wait for sinks, across all data
///   rules, or `Long.MAX_VALUE`
/// @param backlogAge how long a message may wait, or `Units.NEVER`
/// @param deviceRules the names of the rules that each cover a single device
/// @param sinkTags the tags that are added to each point sent to a sink, by rule name
public record TelemetrySettings(
    List<Rule> rules,
    List<NamedSink> sinks,
    History.Settings history,
    long backlogBytes,
    Duration backlogAge,
    Libraries libraries,
    MessageLimits messageLimits,
    List<TopicOptions> topicOptions,
    Set<String> deviceRules,
    Map<String, Map<String, String>> sinkTags) {
  /// A configured sink.
  ///
  /// @param type the sink type as written in the configuration
  /// @param batchPoints the batch size in points. A batch ends with the message that reaches this
  ///   number
  /// @param batchTime how long an incomplete batch waits for more points
  public record NamedSink(
      String name, String type, Sink.Settings destination, int batchPoints, Duration batchTime) {}

  /// Returns a copy with the data rules of discovered devices, and with the extra tags that sinks
  /// receive. A device's rule is skipped if an existing rule has the same name.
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
        messageLimits,
        topicOptions,
        added.stream().map(Rule::name).collect(Collectors.toSet()),
        tags);
  }
}
