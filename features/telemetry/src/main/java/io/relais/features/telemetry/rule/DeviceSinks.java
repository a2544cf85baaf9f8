package io.relais.features.telemetry.rule;

import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.features.telemetry.stream.TelemetrySettings;
import io.relais.node.config.SinkSection;
import io.relais.node.config.TelemetryConfiguration;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Rule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Validates the sinks of the rules in the [DeviceRuleStore], because the validation of the
/// configuration cannot see those rules.
public final class DeviceSinks {
  private DeviceSinks() {}

  /// Returns the names of the sinks that the data rules of devices can use. It excludes sinks that
  /// need a named topic level, such as `{room}`, because the topic filters of these rules have no
  /// named levels.
  static Set<String> usable(TelemetryConfiguration configuration) {
    Set<String> names = new TreeSet<>(configuration.sinks().keySet());
    names.removeIf(name -> !isUsable(configuration.sinks().get(name)));
    return names;
  }

  private static boolean isUsable(@Nullable SinkSection sink) {
    return sink != null && sink.settings().levels().isEmpty();
  }

  /// Rejects a configuration that removes a sink that a device's data rule uses, or makes the sink
  /// unusable for that rule.
  public static void requireKept(
      TelemetrySettings current, List<Rule> deviceRules, TelemetryConfiguration next)
      throws IOException {
    for (TelemetrySettings.NamedSink sink : current.sinks()) {
      String name = sink.name();
      if (isUsable(next.sinks().get(name))) {
        continue;
      }
      List<String> users =
          deviceRules.stream()
              .filter(rule -> rule.to().contains(name))
              .map(Rule::name)
              .filter(rule -> !next.rules().containsKey(rule))
              .toList();
      if (!users.isEmpty()) {
        throw new IOException(
            "the sink '%s' cannot be removed or use topic levels, because %s. Deselect it under Devices, Record all devices, or edit the rules"
                .formatted(name, describe(users)));
      }
    }
  }

  /// Reports sinks that were removed from the configuration file while the node was stopped.
  public static List<Trouble> missing(TelemetrySettings settings) {
    Map<String, List<String>> usersBySink = new TreeMap<>();
    for (Rule rule : settings.rules()) {
      for (String sink : rule.to()) {
        if (!sink.equals(Rule.HISTORY)
            && settings.sinks().stream().noneMatch(known -> known.name().equals(sink))) {
          usersBySink.computeIfAbsent(sink, unused -> new ArrayList<>()).add(rule.name());
        }
      }
    }
    return usersBySink.entrySet().stream()
        .map(
            users ->
                new Trouble(
                    TelemetryHealth.SINK_FAILING,
                    users.getKey(),
                    "this sink is not configured, but " + describe(users.getValue())))
        .toList();
  }

  private static String describe(List<String> rules) {
    return rules.size() == 1
        ? "the data rule '%s' sends to it".formatted(rules.getFirst())
        : "%d data rules send to it, such as '%s'".formatted(rules.size(), rules.getFirst());
  }
}
