package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveredDevice.Availability;
import io.relais.api.Json;
import io.relais.api.ValueStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.BooleanNode;

class DeviceStatesTest {
  private final Home home = new Home();

  @Test
  void a_recorded_probe_that_is_no_longer_announced_marks_its_device() {
    home.history.keepBelow(null, List.of("#"), null);
    home.retain(
        """
        tasmota/discovery/AABBCCDDEEFF/config {"dn": "Fridge", "t": "f", "ft": "%prefix%/%topic%/", "tp": ["cmnd", "stat", "tele"]}
        tasmota/discovery/AABBCCDDEEFF/sensors {"sn": {"DS18B20-1": {"Temperature": 4}, "DS18B20-2": {"Temperature": 5}, "TempUnit": "C"}}
        tele/f/LWT Online
        """);
    assertThat(home.device().status()).isEqualTo(ValueStatus.OK);

    home.retain(
        """
        tasmota/discovery/AABBCCDDEEFF/sensors {"sn": {"DS18B20": {"Temperature": 5}, "TempUnit": "C"}}
        """);

    assertThat(home.device().status()).isEqualTo(ValueStatus.MISSING);
    assertThat(home.device().problem()).contains("ds18b20_1_temperature");
  }

  @Test
  void a_value_is_not_stored_if_its_message_marks_it_unavailable() {
    home.history.keepBelow(null, List.of("#"), null);
    home.retain(
        """
        homeassistant/sensor/t/config {"dev": {"ids": "b"}, "name": "t", "unit_of_meas": "K", "stat_t": "b", "val_tpl": "{{ value_json.t if value_json.t is defined else 0 }}", "avty": [{"t": "b", "val_tpl": "{{ 'online' if value_json.t is defined else 'offline' }}"}]}
        b {"t": 55}
        b {"n": 203}
        """);

    assertThat(home.stored).isEqualTo(Map.of("b.t", 55.0));
    assertThat(home.device().status()).isEqualTo(ValueStatus.OFFLINE);
  }

  @Test
  void smoke_stays_an_alert_when_its_detector_goes_offline() {
    home.retain(
        """
        homeassistant/binary_sensor/s/config {"dev_cla": "smoke", "stat_t": "s", "avty_t": "a"}
        s ON
        a offline
        """);

    assertThat(home.device().status()).isEqualTo(ValueStatus.HAZARD);
  }

  @Test
  void the_time_when_a_device_was_last_seen_is_shown_as_calendar_time() {
    home.retain(
        """
        homeassistant/sensor/w/config {"dev": {"ids": "p"}, "stat_t": "w"}
        w 0
        """);

    home.store.clockOffset = Duration.ofHours(4);

    assertThat(home.device().lastSeen()).isEqualTo("2026-01-01T04:00:01Z");
  }

  @Test
  void a_diagnostic_alert_reaches_the_tiles_of_its_device() {
    home.retain(
        """
        homeassistant/sensor/w/config {"dev": {"ids": "p"}, "stat_t": "w"}
        homeassistant/binary_sensor/o/config {"dev": {"ids": "p"}, "dev_cla": "problem", "ent_cat": "diagnostic", "stat_t": "o"}
        w 0
        o ON
        """);
    Board.Tile tile =
        Json.MAPPER.convertValue(
            Map.of(
                "kind",
                "value",
                "title",
                "",
                "measurement",
                "",
                "field",
                "",
                "device",
                home.device().id(),
                "entity",
                home.announced().entities().getFirst().id()),
            Board.Tile.class);

    assertThat(requireNonNull(home.views.forCaller(null).of(tile)).status())
        .isEqualTo(ValueStatus.HAZARD);
  }

  @ParameterizedTest
  @CsvSource({
    "sensor,%,20,true",
    "sensor,%,21,false",
    "sensor,V,3,false",
    "sensor,%,unknown,false",
    "binary_sensor,'',ON,true",
    "binary_sensor,'',OFF,false"
  })
  void a_low_battery_marks_its_device_and_the_tiles_of_its_other_values(
      String platform, String unit, String payload, boolean isLow) {
    home.retain(
        """
        homeassistant/sensor/w/config {"dev": {"ids": "p", "name": "Probe"}, "dev_cla": "power", "stat_t": "w"}
        homeassistant/%s/b/config {"dev": {"ids": "p"}, "dev_cla": "battery", "unit_of_meas": "%s", "stat_t": "b"}
        b %s
        """
            .formatted(platform, unit, payload));
    Board.Tile tile =
        Json.MAPPER.readValue(
            """
        {"kind": "value", "title": "", "measurement": "", "field": "", "device": "ha:p", "entity": "sensor/w"}
        """,
            Board.Tile.class);

    BoardValues.Live onWall = requireNonNull(home.views.forCaller(null).of(tile));

    assertThat(home.device().batteryLow()).isEqualTo(isLow);
    assertThat(onWall.source())
        .isEqualTo(new BoardValues.Source("Probe", "Power", List.of("Power"), isLow, false, null));
  }

  @Test
  void an_unreadable_availability_replaces_an_earlier_online() {
    home.retain(
        """
        homeassistant/sensor/p/config {"stat_t": "p", "avty_t": "a", "avty_tpl": "{{ value_json.state }}"}
        a {"state": "online"}
        a garbage
        """);

    assertThat(home.device().availability()).isEqualTo(Availability.UNKNOWN);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          door     | s CLOSED;s OPENED          | false | STALE
          door     | s CLOSED;s OPENED;s CLOSED | false | OK
          door     | s OPENED                   |       | UNKNOWN
          moisture | s OPEN;s DRY               | true  | HAZARD
          """)
  void a_state_is_not_current_after_a_payload_that_means_neither_on_nor_off(
      String deviceClass, String messages, Boolean value, ValueStatus status) {
    home.retain(
        """
        homeassistant/binary_sensor/s/config {"dev_cla": "%s", "stat_t": "s", "pl_on": "OPEN", "pl_off": "CLOSED"}
        """
                .formatted(deviceClass)
            + messages.replace(';', '\n'));

    DiscoveredDevice.Entity entity = home.device().entities().getFirst();
    assertThat(entity.status()).isEqualTo(status);
    assertThat(entity.value()).isEqualTo(value == null ? null : BooleanNode.valueOf(value));
    assertThat(String.valueOf(entity.problem()).contains("matches neither"))
        .isEqualTo(status != ValueStatus.OK);
  }

  @Test
  void an_unknown_state_is_not_forgotten_behind_messages_without_the_state() {
    home.retain(
        """
        homeassistant/binary_sensor/s/config {"stat_t": "s", "val_tpl": "{{ value_json.door }}"}
        s {"door": "OFF"}
        s {"door": "OPENED"}
        """);

    IntStream.range(0, 10).forEach(i -> home.retain("s {\"battery\": " + i + "}"));

    assertThat(home.device().status()).isEqualTo(ValueStatus.STALE);
  }

  @Test
  void sensors_that_share_the_topic_of_a_radio_bridge_ignore_other_codes() {
    home.retain(
        """
        homeassistant/binary_sensor/a/config {"dev": {"ids": "a"}, "stat_t": "rf", "pl_on": "A1", "pl_off": "A0"}
        homeassistant/binary_sensor/b/config {"dev": {"ids": "b"}, "stat_t": "rf", "pl_on": "B1", "pl_off": "B0"}
        homeassistant/binary_sensor/c/config {"dev": {"ids": "c"}, "stat_t": "pir", "pl_on": "C1", "off_dly": 5}
        rf A0
        rf B1
        rf 7F
        pir C1
        pir 7F
        """);

    assertThat(home.devices()).hasSize(3).allMatch(device -> device.status() == ValueStatus.OK);
  }

  private void announceLeakSensor() {
    home.taps.openLink();
    home.retain(
        """
        homeassistant/binary_sensor/s/config {"dev_cla": "moisture", "stat_t": "s"}
        s OFF
        """);
    passQueriesOfNewLink();
  }

  private void passQueriesOfNewLink() {
    IntStream.range(0, 15).forEach(_ -> home.advance(MissedMessages.PAUSE));
  }

  private void sendToOtherNode(String payload) {
    home.advance(Duration.ofSeconds(1));
    home.onOtherNodes.add(
        new EarlyValues.Value(
            "s", payload.getBytes(UTF_8), home.store.logTimeMillis() + 1, "gateway"));
    home.store.clock.advance(Duration.ofSeconds(1));
  }

  private ValueStatus statusAfterNewLink() {
    home.taps.openLink();
    passQueriesOfNewLink();
    return home.device().status();
  }

  @Test
  void a_value_that_was_missed_during_a_partition_is_fetched_when_the_link_returns() {
    announceLeakSensor();
    sendToOtherNode("ON");
    home.advance(Duration.ofSeconds(1));
    assertThat(home.device().status()).isEqualTo(ValueStatus.OK);

    assertThat(statusAfterNewLink()).isEqualTo(ValueStatus.HAZARD);
  }

  @Test
  void a_message_that_has_waited_for_a_frozen_node_does_not_hide_a_newer_one() {
    announceLeakSensor();
    sendToOtherNode("ON");
    long wetMillis = home.onOtherNodes.getFirst().millis();

    home.advance(Duration.ofMinutes(1));
    home.advance(Duration.ofSeconds(2));
    home.publish("s", "OFF", false);

    assertThat(home.discovery.lastMessages("s"))
        .as("the response to other nodes")
        .allMatch(value -> value.millis() < wetMillis);
    assertThat(statusAfterNewLink()).isEqualTo(ValueStatus.HAZARD);
  }

  @Test
  void a_node_that_was_not_frozen_keeps_its_newer_value() {
    announceLeakSensor();
    sendToOtherNode("OFF");

    home.publish("s", "ON", false);

    assertThat(statusAfterNewLink()).isEqualTo(ValueStatus.HAZARD);
  }
}
