package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.CustomDevice;
import io.relais.api.Json;
import io.relais.features.telemetry.alarm.DeviceAvailability.Watched;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordedDevicesTest {
  private final Home home = new Home();
  private final RecordedDevices recorded =
      new RecordedDevices(
          home.discovery,
          new DeviceStates(
              home.discovery, home.store::logTimeMillis, _ -> home.isConnected, Duration.ofDays(7)),
          home.choices);

  private void announce(String id, String field, String more) {
    home.retain(
        """
        homeassistant/sensor/%1$s%2$s/config {"name": "%2$s", "stat_t": "z/%1$s/%2$s", %3$s "dev": {"ids": "%1$s"}}"""
            .formatted(id, field, more));
  }

  private void announce(String id, String field) {
    announce(id, field, "\"avty_t\": \"status/" + id + "\",");
  }

  private Rule rule(String filter) {
    return ConfigurationLoader.rule("z", Json.MAPPER.valueToTree(Map.of("filter", filter)))
        .rule("z");
  }

  private List<String> reports(Rule rule, Map<String, String> tags) {
    return requireNonNull(recorded.of(List.of(new Watched(rule, tags)))).getFirst().stream()
        .map(report -> report.tags() + " " + report.availability())
        .sorted()
        .toList();
  }

  @Test
  void nothing_is_reported_before_discovery_has_loaded() {
    assertThat(recorded.of(List.of(new Watched(rule("z/#"), Map.of())))).isNull();
  }

  @Test
  void a_shared_rule_has_one_report_for_each_device_that_can_report_its_availability() {
    Rule rule = rule("z/{id}/{kind}");
    announce("a", "t");
    announce("a", "h");
    announce("mute", "t", "");
    home.retain("status/a offline");
    assertThat(reports(rule, Map.of())).containsExactly("{id=a, kind=h} OFFLINE");

    announce("b", "t", "\"exp_aft\": 60,");
    home.retain("z/b/t 1");

    assertThat(reports(rule, Map.of("kind", "t")))
        .containsExactly("{id=a, kind=t} OFFLINE", "{id=b, kind=t} ONLINE");
    home.advance(Duration.ofMinutes(2));
    assertThat(reports(rule, Map.of("id", "b"))).containsExactly("{id=b, kind=t} OFFLINE");
  }

  @Test
  void a_series_of_several_devices_is_offline_if_any_of_them_is() {
    announce("a", "t");
    announce("b", "t");

    home.retain("status/a offline\nstatus/b online");

    assertThat(reports(rule("z/{field}/t"), Map.of())).containsExactly("{} OFFLINE");
  }

  @Test
  void the_rule_of_a_device_reports_only_that_device_until_it_is_removed() {
    announce("a", "t");
    announce("b", "t");
    home.retain("status/a online\nstatus/b offline");
    Rule rule = rule("z/{field}/t");
    home.rules.put("z", rule);
    home.choices.setOwner("z", home.listed.announced("ha:a"), false);
    assertThat(reports(rule, Map.of())).containsExactly("{} ONLINE");

    home.publish("homeassistant/sensor/at/config", "", true);
    home.advance(Duration.ofSeconds(1));

    assertThat(reports(rule, Map.of())).isEmpty();
  }

  @Test
  void a_sensor_that_has_sent_a_value_since_its_will_is_back_although_it_is_not_connected() {
    String device =
        """
        {"name": "S", "availability": {"topic": "will"}, "entities": [{"id": "t", "kind": "value", "name": "T", "topic": "z/t"}]}""";
    home.ownership.define("s", Json.MAPPER.readValue(device, CustomDevice.class), false);
    home.isConnected = false;
    home.retain("will offline");
    assertThat(reports(rule("z/t"), Map.of())).containsExactly("{} OFFLINE");

    home.retain("z/t 1");

    assertThat(reports(rule("z/t"), Map.of())).containsExactly("{} ONLINE");
  }
}
