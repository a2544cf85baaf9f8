package io.relais.features.telemetry;

import io.relais.rest.Call;
import io.relais.telemetry.rule.Rule;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Changes existing data rules on behalf of discovered devices. The caller checks the permissions,
/// and leaves declared rules alone.
///
/// Owner: any thread that may wait.
public interface DeviceRuleEditor {
  /// The names of the sinks that the rule of a device can send to.
  Set<String> sinks();

  /// Whether a rule comes from the configuration file, the environment or `relais ctl apply`.
  boolean isDeclared(String rule);

  /// @param call null: no request has asked for this, so the configuration must not change
  void setDestinations(@Nullable Call call, Map<Rule, List<String>> destinations);

  /// The tags that sinks get with each point, by rule. The history and alarms do not get them.
  Map<String, Map<String, String>> sinkTags();

  /// Replaces the [#sinkTags] of these rules.
  void setSinkTags(Map<String, Map<String, String>> byRule);

  void deleteAlarms(Call call, Rule rule, Set<String> alarms);

  /// The history of the rule stays until it expires.
  void delete(Call call, String rule);
}
