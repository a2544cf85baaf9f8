package io.relais.features.telemetry.alarm;

import io.relais.node.feature.Trouble;
import io.relais.rules.RuleErrors;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Reports a data rule that refuses values because it lacks a setting.
public final class MissingSettings {
  /// Such values can be rare: a meter writes `1,234 W` only above a kilowatt.
  private static final Duration REPORTED_FOR = Duration.ofDays(1);

  private MissingSettings() {}

  /// The text quotes no payload, because viewers can read alarms.
  public static List<Trouble> of(Rule rule, RuleErrors errors, Instant now) {
    Instant since = now.minus(REPORTED_FOR);
    List<String> problems = new ArrayList<>();
    if (rule.layout().decimal() == null && errors.hasFailedSince("needs-decimal", since)) {
      problems.add(
          "numbers like 1,234 are ambiguous and are not recorded; set the rule's decimal to comma or point");
    }
    if (rule.layout().timeZone() == null && errors.hasFailedSince("needs-time-zone", since)) {
      problems.add(
          "readings with a local time are not recorded; set the rule's time-zone to that of the device");
    }
    return problems.isEmpty()
        ? List.of()
        : List.of(
            new Trouble(
                TelemetryHealth.RULE_NEEDS_SETTING, rule.name(), String.join(", and ", problems)));
  }
}
