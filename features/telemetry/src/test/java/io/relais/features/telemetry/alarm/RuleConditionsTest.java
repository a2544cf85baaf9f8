package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.features.telemetry.SampleRules;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Rule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleConditionsTest {
  private final Rule rule =
      SampleRules.air(
          "'fields': [{'from': 't', 'unit': 'K'}], 'alarms': [{'name': 'Hot', 'field': 't', 'above': 9, 'duration': '5m', 'channels': ['phone']}, {'name': 'Quiet', 'tags': ['room:attic'], 'silence': '1h', 'channels': ['mail']}]");
  private final RuleConditions conditions =
      new RuleConditions(() -> List.of(rule), _ -> false, _ -> false, () -> true);

  @ParameterizedTest
  @CsvSource({"Hot, phone, Hot (attic), K, 300", "Quiet, mail, Quiet, , 3600"})
  void a_title_has_only_the_tags_that_distinguish_its_series(
      String name, String channel, String title, String unit, long seconds) {
    var found =
        requireNonNull(
            conditions.find(
                new Trouble.Origin("air", name, new TreeMap<>(Map.of("room", "attic")))));
    assertThat(found.channels()).containsExactly(channel);
    assertThat(found.watch())
        .extracting(Alarm.Watch::title, Alarm.Watch::unit, Alarm.Watch::seconds)
        .containsExactly(title, unit, seconds);
  }

  @Test
  void the_alarm_of_a_removed_device_is_not_found_so_that_its_incident_ends() {
    var afterRemoval = new RuleConditions(() -> List.of(rule), _ -> false, _ -> true, () -> true);

    assertThat(afterRemoval.find(new Trouble.Origin("air", "Hot", null))).isNull();
  }

  @Test
  void a_deleted_rule_or_condition_is_not_found() {
    assertThat(conditions.find(new Trouble.Origin("water", "Hot", null))).isNull();
    assertThat(conditions.find(new Trouble.Origin("air", "Cold", null))).isNull();
  }
}
