package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.rule.NamedFilter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceHistoryTest {
  private final Home home = new Home();

  private void announce(String device, String name, String topic, String expression) {
    home.retain(
        """
        homeassistant/sensor/%1$s/%2$s/config {"name": "%2$s", "stat_t": "%3$s", "val_tpl": "{{ %4$s }}", "dev": {"ids": "%1$s"}}"""
            .formatted(device, name, topic, expression));
  }

  @Test
  void future_devices_are_recorded_only_under_the_filters_and_only_by_the_leader() {
    home.history.keepBelow(null, List.of("home/#"), null);
    home.store.leads = false;
    announce("d", "a", "home/a", "value");
    announce("d", "b", "secret/b", "value");
    announce("d", "c", "+/b", "value");
    assertThat(home.rules).isEmpty();
    home.store.leads = true;

    home.retain("home/a 1\nsecret/b 2");

    assertThat(home.stored).isEqualTo(Map.of("d.a", 1.0));
    assertThat(home.history.proposed()).containsExactly("+/b/#", "home/#", "secret/#");
  }

  @Test
  void recording_all_wakes_the_worker_because_one_step_takes_only_50_devices() {
    announce("d", "a", "home/a", "value");
    int wakesBefore = home.wakes;

    home.history.keepBelow(null, List.of("home/#"), null);

    assertThat(home.wakes).isGreaterThan(wakesBefore);
  }

  @Test
  void ignoring_devices_removes_only_automatically_created_rules() {
    announce("mine", "a", "m", "value");
    home.history.keep(null, home.announced(), List.of());
    home.history.keepBelow(null, List.of("#"), null);
    announce("tyre", "a", "t", "value");
    assertThat(home.rules).containsOnlyKeys("mine", "tyre");

    home.listed.ignore(List.of("*"));

    assertThat(home.rules).containsOnlyKeys("mine");
  }

  @Test
  void a_rule_from_before_the_upgrade_keeps_its_fields_and_gets_further_ones() {
    home.store.format = 3;
    announce("d", "a", "d/one", "value_json.a / 10");
    announce("d", "b", "d/two", "value | int + 1");
    home.history.keep(null, home.announced(), List.of());
    home.retain("d/one {\"a\": 10}");
    assertThat(requireNonNull(home.rules.get("d")).fields())
        .singleElement()
        .matches(mapping -> mapping.template() == null);
    assertThat(home.stored).isEqualTo(Map.of("d.a", 1.0));
    home.store.format = 4;

    home.history.keep(null, home.announced(), List.of());
    home.retain("d/one {\"a\": 20}\nd/two 2");

    assertThat(home.stored).isEqualTo(Map.of("d.a", 2.0, "d.b", 3.0));
  }

  @ParameterizedTest
  @CsvSource({"old, value | int * 2, 4", "new, value, 2"})
  void a_changed_template_or_topic_marks_the_device_as_detached_until_its_rule_is_updated(
      String topic, String expression, double value) {
    announce("d", "a", "old", "value");
    home.history.keep(null, home.announced(), List.of());
    announce("d", "a", topic, expression);
    assertThat(home.device().detached()).isTrue();

    home.history.keep(null, home.announced(), List.of());
    home.retain(topic + " 2");

    assertThat(home.device().detached()).isFalse();
    assertThat(home.stored).isEqualTo(Map.of("d.a", value));
  }

  @Test
  void topics_that_overlap_are_recorded_once() {
    announce("d", "a", "x/+/b", "value");
    announce("d", "b", "x/a/+", "value");
    announce("d", "c", "x/{c}", "value");

    home.history.keep(null, home.announced(), List.of());

    assertThat(NamedFilter.of(requireNonNull(home.rules.get("d"))).topicFilters())
        .containsExactly("x/+/+", "x/{c}");
  }
}
