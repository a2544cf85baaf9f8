package io.relais.features.telemetry.rule;

import static java.util.Objects.requireNonNullElse;

import io.relais.node.config.TelemetryConfiguration;
import io.relais.rules.history.History;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.TelemetryRuleConfiguration;
import io.relais.spi.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Warns if a change to the data rules would delete stored points, or pause a backlog.
public final class RuleWarnings {
  private RuleWarnings() {}

  public static List<String> of(TelemetryConfiguration from, TelemetryConfiguration to) {
    List<String> warnings = new ArrayList<>();
    from.rules()
        .forEach(
            (name, before) -> {
              TelemetryRuleConfiguration after = to.rules().get(name);
              boolean hadHistory = before.to().contains(Rule.HISTORY);
              if (after == null) {
                warnings.add(
                    "Removing or renaming the data rule %s pauses its backlog until it returns or you run 'relais ctl backlogs delete'%s"
                        .formatted(
                            name,
                            hadHistory ? ". Its history keeps the old name until it expires" : ""));
                return;
              }
              for (String destination : before.to()) {
                if (!after.to().contains(destination)) {
                  warnings.add(
                      "Removing the destination %s from the data rule %s pauses its backlog until it returns or you run 'relais ctl backlogs delete'"
                          .formatted(destination, name));
                }
              }
              Duration points = retention(after, to);
              if (hadHistory && points.compareTo(retention(before, from)) < 0) {
                warnings.add(
                    "In a week, the shorter retention of the data rule %s deletes its points older than %s"
                        .formatted(name, Units.duration(points)));
              }
              if (hadHistory
                  && (before.summaryRetention() != null || after.summaryRetention() != null)
                  && summaryRetention(after, to).compareTo(summaryRetention(before, from)) < 0) {
                warnings.add(
                    "In a week, the shorter summary-retention of the data rule %s deletes old summaries"
                        .formatted(name));
              }
            });
    return warnings;
  }

  private static Duration retention(TelemetryRuleConfiguration rule, TelemetryConfiguration all) {
    History.Settings history = all.history();
    return requireNonNullElse(
        rule.retention(), history == null ? Units.NEVER : history.retention());
  }

  private static Duration summaryRetention(
      TelemetryRuleConfiguration rule, TelemetryConfiguration all) {
    return requireNonNullElse(rule.summaryRetention(), retention(rule, all));
  }
}
