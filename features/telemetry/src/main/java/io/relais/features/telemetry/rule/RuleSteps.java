package io.relais.features.telemetry.rule;

import io.relais.api.Explanation.Step;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.TopicTemplate;
import io.relais.spi.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Describes what the data rules would do with a message on a given topic. The result is part of
/// the API's step-by-step explanation of how a message is processed.
public final class RuleSteps {
  private RuleSteps() {}

  public static List<Step> of(List<Rule> rules, String topic) {
    List<Step> steps = new ArrayList<>();
    for (Rule rule : rules) {
      var filter = NamedFilter.of(rule);
      if (!filter.matches(topic)) {
        continue;
      }
      String subject = "the data rule '" + rule.name() + "' ";
      String when =
          (rule.schema() == null ? "" : ", if it matches the schema")
              + (rule.condition() == null ? "" : ", if " + rule.condition());
      if (!rule.to().isEmpty()) {
        steps.add(
            new Step(
                "data-rule",
                "kept",
                subject + "sends it to " + String.join(", ", rule.to()) + when));
      }
      Rule.Republish to = rule.republish();
      if (to != null) {
        Map<String, String> known = new HashMap<>(filter.levelsOf(topic));
        known.putIfAbsent("topic", topic);
        steps.add(
            new Step(
                "data-rule",
                "republished",
                subject
                    + (to.split() ? "publishes each value below '" : "publishes it to '")
                    + new TopicTemplate(to.topic()).with(known)
                    + "'"
                    + when
                    + (to.onChange() ? ", only on change" : "")
                    + (to.throttle().isZero()
                        ? ""
                        : ", at most every " + Units.duration(to.throttle()))));
      }
    }
    return steps;
  }
}
