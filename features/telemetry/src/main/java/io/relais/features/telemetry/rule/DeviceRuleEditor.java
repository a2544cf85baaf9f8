package io.relais.features.telemetry.rule;

import io.relais.rest.Call;
import io.relais.rules.rule.Rule;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Changes existing data rules on behalf of discovered devices. The caller must check permissions,
/// and must not change a rule for which [#isDeclared] is true.
///
/// Owner: any thread that may block.
public interface DeviceRuleEditor {
  /// Returns the names of the sinks that a device's rule can send to.
  Set<String> sinks();

  /// Whether a data rule comes from the configuration file, the environment or `relais ctl apply`.
  boolean isDeclared(String rule);

  /// Sets where each of the given data rules sends its points.
  ///
  /// @param call the API request, or null if Relais makes the change automatically. An automatic
  ///   change must not modify rules that are in the configuration
  void setDestinations(@Nullable Call call, Map<Rule, List<String>> destinations);

  /// Returns the extra tags that sinks receive with each point, by data rule. The history and the
  /// alarms do not receive these tags.
  Map<String, Map<String, String>> sinkTags();

  /// Replaces the extra tags that sinks receive with the points of these data rules.
  void setSinkTags(Map<String, Map<String, String>> byRule);

  void deleteAlarms(Call call, Rule rule, Set<String> alarms);

  /// Deletes a data rule. The values that it has recorded are kept until they expire.
  void delete(Call call, String rule);
}
