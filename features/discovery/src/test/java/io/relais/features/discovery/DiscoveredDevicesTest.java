package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.api.DeviceChange;
import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveredDevice.Availability;
import io.relais.api.StoredField;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.feature.MemoryTaps;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscoveredDevicesTest {
  private static final String CONFIG = "homeassistant/sensor/probe/config";
  private static final String PROBE = "{'stat_t': 'probe/t', 'avty_t': 'probe/status'}";

  private final Home home = new Home();
  private final MemoryDocuments store = home.store;
  private final MemoryTaps taps = home.taps;

  private void start() {
    home.isConnected = false;
    home.start(64 << 20);
  }

  private void publish(String topic, String payload, boolean retain) {
    home.publish(topic, payload.replace('\'', '"'), retain);
  }

  private List<DiscoveredDevice> after(Duration time) {
    home.advance(time);
    return home.devices();
  }

  private List<DiscoveredDevice> devices() {
    return after(Duration.ofSeconds(1));
  }

  private double value() {
    return requireNonNull(devices().getFirst().entities().getFirst().value()).asDouble();
  }

  @Test
  void discovery_is_idle_without_devices_and_a_flood_wakes_it_only_once() {
    assertThat(home.discovery.step()).isEqualTo(Worker.UNTIL_WOKEN);
    for (int i = 0; i < 100; i++) {
      publish(CONFIG, PROBE, true);
    }
    assertThat(home.wakes).isOne();
    assertThat(home.discovery.step()).isLessThan(Duration.ofSeconds(1));
    assertThat(home.discovery.inventory().devices()).as("before the pause is over").isEmpty();
    assertThat(devices()).hasSize(1);
  }

  @Test
  void the_topics_of_a_device_are_tapped_as_long_as_the_device_is_announced() {
    publish("probe/t", "20", true);
    publish(CONFIG, PROBE, true);
    assertThat(value()).isEqualTo(20);
    publish("probe/t", "21", false);
    assertThat(value()).isEqualTo(21);
    publish(CONFIG, "", true);
    assertThat(devices()).isEmpty();
    assertThat(taps.filters()).doesNotContain("probe/t");
  }

  @Test
  void a_restart_keeps_the_last_value_but_ignores_a_stale_online_status() {
    publish(CONFIG, PROBE, false);
    publish("probe/status", "online", true);
    assertThat(devices().getFirst().availability()).isEqualTo(Availability.ONLINE);
    publish("probe/t", "21", false);
    home.discovery.saveLastValues();
    store.clock.advance(Duration.ofSeconds(5));
    start();
    assertThat(value()).isEqualTo(21);
    assertThat(devices().getFirst().availability()).isEqualTo(Availability.OFFLINE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_removed_device_stays_removed_after_a_kill(boolean isRemovalRetained) {
    publish(CONFIG, PROBE, false);
    assertThat(devices()).hasSize(1);
    publish(CONFIG, "", isRemovalRetained);
    assertThat(devices()).isEmpty();

    start();

    assertThat(devices()).isEmpty();
  }

  @Test
  void all_pages_of_retained_configs_are_found_at_the_start() {
    for (int i = 0; i < 450; i++) {
      publish("homeassistant/sensor/p" + i + "/config", PROBE, true);
    }
    start();
    assertThat(devices()).hasSize(450);
  }

  @Test
  void an_expired_config_is_noticed_by_the_next_sweep() {
    publish(CONFIG, PROBE, true);
    assertThat(devices()).hasSize(1);
    taps.expire(CONFIG);
    assertThat(after(Duration.ofMinutes(6))).isEmpty();
  }

  @Test
  void a_silent_device_goes_offline_and_becomes_a_ghost() {
    publish(CONFIG, PROBE.replace("}", ", 'expire_after': 60}"), true);
    publish("probe/status", "online", true);
    publish("probe/t", "21", true);
    assertThat(devices().getFirst().availability()).isEqualTo(Availability.ONLINE);
    assertThat(after(Duration.ofMinutes(1)).getFirst().availability())
        .isEqualTo(Availability.OFFLINE);
    assertThat(after(Duration.ofDays(6)).getFirst().ghost()).isFalse();
    assertThat(after(Duration.ofDays(1)).getFirst().ghost()).isTrue();
  }

  @Test
  void a_full_store_hides_no_device_and_the_write_is_retried_after_a_minute() {
    store.isFull = true;
    publish(CONFIG, PROBE, false);
    assertThat(devices()).hasSize(1);
    store.isFull = false;
    devices();
    assertThat(store.texts("discovery-messages")).isEmpty();
    after(Duration.ofMinutes(1));
    assertThat(store.texts("discovery-messages")).containsOnlyKeys(CONFIG);
  }

  @Test
  void an_invalid_and_an_oversized_config_are_reported() {
    publish(CONFIG, "{", true);
    publish("homeassistant/sensor/large/config", " ".repeat(300_000), true);
    assertThat(devices()).isEmpty();
    assertThat(home.discovery.inventory().invalid()).containsOnlyKeys(CONFIG);
    assertThat(home.discovery.isAtLimit()).isTrue();
  }

  @Test
  void the_conventions_of_home_assistant_tasmota_and_homie_are_read() {
    home.retain(
        """
        homeassistant/device/garage/config {"~": "g", "dev": {"ids": "g", "name": "Garage"}, "avty_t": "~/lwt", "cmps": {"a": {"p": "sensor", "name": "Tank", "stat_t": "~/a/state", "unit_of_meas": "m", "val_tpl": "{{ (value_json['mm'][0] | float(0)) / 1000 }}"}, "b": {"p": "binary_sensor", "dev_cla": "door", "stat_t": "~/b/state", "pl_on": "up", "pl_off": "down"}, "gone": {"p": "sensor"}}}
        g/lwt online
        g/a/state {"mm": [1250]}
        tasmota/discovery/AABBCCDDEEFF/config {"dn": "Washer", "t": "washer", "ft": "%prefix%/%topic%/", "tp": ["cmnd", "stat", "tele"], "rl": [1, 0]}
        tasmota/discovery/AABBCCDDEEFF/sensors {"sn": {"Time": "2026-03-01T12:00:00", "ENERGY": {"Power": 45}}}
        tele/washer/LWT Online
        tele/washer/STATE {"POWER": "ON"}
        homie/boiler/$homie 4.0
        homie/boiler/$name Boiler
        homie/boiler/$state lost
        homie/boiler/$nodes water
        homie/boiler/water/$properties temperature
        homie/boiler/water/temperature/$unit °C
        homie/boiler/water/temperature 61.5
        homie/5/pump/$description {"name": "Pump", "nodes": {"m": {"properties": {"on": {"datatype": "boolean"}}}}}
        homie/5/pump/$state ready
        homie/5/pump/m/on true
        g/b/state up
        """);

    assertThat(home.summaries())
        .containsExactlyInAnyOrder(
            "Boiler OFFLINE, temperature 61.5°C",
            "Garage ONLINE, Door true, Tank 1.25m",
            "Pump ONLINE, on true",
            "Washer ONLINE, Switch true, Power 45.0W");
  }

  @Test
  void a_state_topic_can_have_wildcards_and_duplicate_names_are_disambiguated() {
    home.retain(
        """
        homeassistant/device/b/config {"dev": {"ids": "b", "name": "Probe"}, "stat_t": "+/ble/b", "cmps": {"a": {"p": "sensor", "dev_cla": "power", "val_tpl": "{{value_json.power_a}}"}, "b": {"p": "sensor", "dev_cla": "power", "val_tpl": "{{value_json.power_b}}"}, "c": {"p": "sensor", "stat_t": "#"}}}
        hall/ble/b {"power_a": 1, "power_b": 2}
        """);

    assertThat(home.summaries()).containsExactly("Probe ONLINE, Power a 1.0, Power b 2.0");
  }

  @Test
  void no_value_is_recorded_under_another_unit() {
    String config = "{'name': 'T', 'stat_t': 'probe/t', 'unit_of_meas': '?'}";
    publish(CONFIG, config.replace("?", "°C"), true);
    home.advance(Duration.ofSeconds(1));
    home.history.keep(null, home.announced(), List.of());
    var _ = home.history.step();
    publish("probe/t", "12", false);

    for (var reading : List.of(Map.entry("°F", "54"), Map.entry("K", "286"))) {
      var before = Map.copyOf(home.stored);
      publish(CONFIG, config.replace("?", reading.getKey()), true);
      home.advance(Duration.ofSeconds(1));
      var _ = home.history.step();
      assertThat(home.stored).isEqualTo(before);
      publish("probe/t", reading.getValue(), false);
    }

    assertThat(home.stored).isEqualTo(Map.of("t.t", 12.0, "t.t_2", 54.0, "t.t_3", 286.0));
  }

  @Test
  void a_new_unit_is_noticed_after_a_withdrawal_and_with_a_new_template() {
    String config = "{'dev': {'ids': 'p', 'name': 'P'}, 'stat_t': 'probe/t', 'name': ?}";
    publish(
        CONFIG.replace("probe", "h"),
        config.replace("probe/t", "probe/h").replace("?", "'H'"),
        true);
    publish(CONFIG, config.replace("?", "'T', 'unit_of_meas': '°C'"), true);
    home.advance(Duration.ofSeconds(1));
    home.history.keep(null, home.announced(), List.of());

    for (String next :
        List.of(
            "", config.replace("?", "'T', 'unit_of_meas': '°F', 'val_tpl': '{{ value | int }}'"))) {
      publish(CONFIG, next, true);
      home.advance(Duration.ofSeconds(1));
      var _ = home.history.step();
    }
    publish("probe/t", "70", false);

    assertThat(home.stored).isEqualTo(Map.of("p.t_2", 70.0));
  }

  @Test
  void the_topics_of_a_device_share_one_data_rule_with_an_unused_name() {
    home.retain(
        """
        homeassistant/sensor/a/config {"dev": {"ids": "k", "name": "Küche"}, "name": "Time", "stat_t": "k/a/state", "unit_of_meas": "s"}
        homeassistant/binary_sensor/b/config {"dev": {"ids": "k"}, "name": "1st door", "stat_t": "k/b/state"}
        """);
    home.rules.put("kuche", Rule.of("kuche", "other", Rule.HISTORY));

    home.history.keep(null, home.announced(), List.of());
    home.retain("k/a/state 5\nk/b/state ON");

    assertThat(home.rules.values()).map(Rule::filter).containsExactly("other", "k/{field...}");
    assertThat(home.stored).isEqualTo(Map.of("kuche-2.time_2", 5.0, "kuche-2.value_1st_door", 1.0));
  }

  @Test
  @Tag("modules")
  void at_the_limit_the_devices_that_were_there_first_stay() {
    for (int i = 0; i < Inventory.DEVICES_MAX; i++) {
      publish("homeassistant/sensor/p" + i + "/config", PROBE, false);
    }
    assertThat(devices()).hasSize(Inventory.DEVICES_MAX);
    assertThat(home.discovery.limits().getFirst().count()).isZero();
    Set<String> before = home.discovery.inventory().devices().keySet();

    publish("homeassistant/sensor/a/config", PROBE, false);
    devices();

    assertThat(home.discovery.inventory().devices().keySet()).isEqualTo(before);
    assertThat(home.discovery.limits().getFirst().count()).isOne();
  }

  private void announce(String name) {
    publish(
        "homeassistant/sensor/" + name + "/config",
        "{'name': 'T', 'stat_t': 'radio/%1$s', 'dev': {'ids': '%1$s', 'name': '%1$s'}}"
            .formatted(name),
        true);
    publish("radio/" + name, "1", true);
  }

  @Test
  void unused_devices_evict_no_used_device_and_listed_devices_have_values_after_a_restart() {
    announce("zz");
    devices();
    home.history.keep(null, home.announced(), List.of());
    IntStream.range(0, 500).forEach(i -> announce("tyre" + i));
    devices();

    home.start(1 << 20);

    assertThat(devices())
        .hasSizeBetween(50, 400)
        .allMatch(device -> device.entities().getFirst().value() != null);
    assertThat(home.device().name()).isEqualTo("zz");
    assertThat(home.discovery.isAtLimit()).isTrue();
  }

  @Test
  void ignored_devices_free_their_room_and_return_when_the_pattern_is_removed() {
    announce("tyre-mine");
    devices();
    home.choices.change(home.announced(), new DeviceChange("Bicycle", "Shed", null));
    IntStream.range(0, 500).forEach(i -> announce("tyre" + i));
    announce("zz");
    home.discovery.onChosen(false);
    devices();
    home.start(1 << 20);
    assertThat(devices()).map(DiscoveredDevice::name).doesNotContain("zz");

    home.listed.ignore(List.of("TYRE*"));
    assertThat(devices()).map(DiscoveredDevice::name).containsExactly("Bicycle", "zz");
    assertThat(home.discovery.isAtLimit()).isFalse();

    home.listed.ignore(List.of());
    assertThat(devices()).hasSizeGreaterThan(50);
  }

  @Test
  void a_device_with_an_alarm_comes_first() {
    List.of("a", "z").forEach(this::announce);
    devices();
    home.history.keepBelow(null, List.of("#"), null);

    home.alarms.add(
        new Alarm.Watch("Too warm", new StoredField("z", "t", List.of()), null, false, 0));

    assertThat(devices().getFirst().entities().getFirst().alarms()).containsExactly("Too warm");
  }

  @Test
  void values_beyond_the_limit_of_a_device_are_reported() {
    for (int i = 0; i <= DeviceAnnouncement.ENTITIES_MAX; i++) {
      assertThat(home.discovery.isAtLimit()).isFalse();
      publish(
          "homeassistant/sensor/p" + i + "/config", "{'stat_t': 't', 'dev': {'ids': 'a'}}", true);
      home.discovery.refresh();
    }

    assertThat(home.discovery.isAtLimit()).isTrue();
  }
}
