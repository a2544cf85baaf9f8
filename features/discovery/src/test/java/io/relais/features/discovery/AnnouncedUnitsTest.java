package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.DiscoveredDevice;
import io.relais.api.RuleDefinition.Field;
import io.relais.features.telemetry.rule.RuleChangeEndpoints;
import io.relais.rules.history.Deletion;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnnouncedUnitsTest {
  private final Home home = new Home();

  @BeforeEach
  void recordWatts() {
    announce("plug/p", "W");
    home.history.keep(null, home.announced(), List.of());
  }

  private void announce(String topic, String unit) {
    announceWithoutPause(topic, unit);
    home.advance(Duration.ofSeconds(1));
  }

  private void announceWithoutPause(String topic, String unit) {
    home.publish(
        "homeassistant/sensor/plug/p/config",
        """
        {"name": "p", "stat_t": "%s", "unit_of_meas": "%s", "dev": {"ids": "plug"}}"""
            .formatted(topic, unit),
        true);
  }

  private void scaleToKilowatts() {
    Rule rule = requireNonNull(home.rules.get("plug"));
    Field field = RuleChangeEndpoints.fieldsOf(rule).getFirst();
    var scaled = new Field(field.from(), "p", 0.001, null, "number", null, "kW", field.template());
    home.put(
        null,
        new RulePlan.Wanted("plug", rule.filter(), List.of(scaled), rule, List.of(), Map.of()),
        List.of(),
        Map.of());
  }

  @Test
  void a_unit_that_changes_across_a_restart_moves_the_value() {
    home.start(64 << 20);

    announce("plug/p", "kW");
    home.publish("plug/p", "2", false);

    assertThat(home.stored).isEqualTo(Map.of("plug.p_2", 2.0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kW", "VA"})
  void a_scaled_field_gets_no_values_of_a_new_unit(String unit) {
    scaleToKilowatts();

    announce("plug/p", unit);
    home.publish("plug/p", "2", false);

    assertThat(home.stored).isEqualTo(Map.of("plug.p_2", 2.0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plug/p", "renamed/p"})
  void an_edited_unit_stays_with_automatic_recording(String topic) {
    scaleToKilowatts();
    home.history.keepBelow(null, List.of("#"), null);

    announce(topic, "W");
    home.publish(topic, "2000", false);

    assertThat(home.stored).isEqualTo(Map.of("plug.p", 2.0));
    assertThat(requireNonNull(home.rules.get("plug")).fields())
        .extracting(Rule.Mapping::unit)
        .containsExactly("kW");
    assertThat(home.device().detached()).isFalse();
  }

  @Test
  void a_scaled_value_is_also_shown_as_it_is_recorded() {
    home.publish("plug/p", "1500", false);
    assertThat(home.device().entities().getFirst().recorded()).isNull();

    scaleToKilowatts();

    assertThat(home.device().entities().getFirst().recorded())
        .isEqualTo(new DiscoveredDevice.Recorded(1.5, "kW"));
  }

  @Test
  void the_units_are_removed_with_the_rule() {
    assertThat(home.choices.units().of(home.device().id())).containsValue("W");
    home.rules.clear();

    var _ = home.history.step();

    assertThat(home.choices.units().of(home.device().id())).isEmpty();
  }

  @Test
  void the_readings_since_a_new_unit_are_moved_when_all_nodes_have_the_new_rule() {
    long readingMillis = home.store.toInstant(home.store.logTimeMillis()).toEpochMilli();
    home.publish("plug/p", "2000", false);
    home.store.clock.advance(Duration.ofMillis(100));
    announce("plug/p", "kW");
    assertThat(home.moves).isEmpty();
    assertThat(home.history.step()).isEqualTo(Duration.ofSeconds(3));

    home.advance(Duration.ofSeconds(3));

    assertThat(home.moves).hasSize(1);
    assertThat(home.moves.getFirst().sinceMillis() - readingMillis).isBetween(1L, 50L);
    assertThat(home.moves.getFirst().deletions(Long.MAX_VALUE))
        .extracting(Deletion::field)
        .containsExactly("p", "p_2");
  }

  @Test
  void nothing_is_moved_from_a_field_that_read_another_topic() {
    announce("renamed/p", "kW");
    home.advance(Duration.ofSeconds(3));

    assertThat(home.moves).allMatch(move -> move.fields().isEmpty());
  }

  @Test
  void nothing_is_moved_if_the_unit_changed_long_ago() {
    announceWithoutPause("plug/p", "kW");
    home.advance(Duration.ofHours(1));
    home.advance(Duration.ofSeconds(3));

    assertThat(home.moves).isEmpty();
  }
}
