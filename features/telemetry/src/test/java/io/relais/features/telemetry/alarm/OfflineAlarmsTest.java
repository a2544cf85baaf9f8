package io.relais.features.telemetry.alarm;

import static io.relais.api.DiscoveredDevice.Availability.ASLEEP;
import static io.relais.api.DiscoveredDevice.Availability.OFFLINE;
import static io.relais.api.DiscoveredDevice.Availability.ONLINE;
import static io.relais.api.DiscoveredDevice.Availability.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.DiscoveredDevice.Availability;
import io.relais.features.telemetry.SampleRules;
import io.relais.features.telemetry.alarm.DeviceAvailability.Report;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the `offline` condition of [ValueAlarms].
class OfflineAlarmsTest {
  private static final Trouble.Origin GONE =
      new Trouble.Origin("fridge", "gone", new TreeMap<>(Map.of("id", "a")));

  private final AlarmNode node = new AlarmNode();
  private final Map<String, Report> devices = new TreeMap<>();
  private DeviceAvailability source = _ -> List.of(List.copyOf(devices.values()));

  private void watch(int minutes, @Nullable Duration repeat) {
    Duration duration = Duration.ofMinutes(minutes);
    node.watch(
        "{id}",
        new Rule.Condition(
            "gone", null, Map.of(), null, null, duration, null, List.of(), null, true, repeat));
  }

  private void report(String id, Availability availability, long millis) {
    devices.put(id, new Report(new TreeMap<>(Map.of("id", id)), availability, millis));
    after(0);
  }

  private List<String> after(int seconds) {
    node.pass(Duration.ofSeconds(seconds));
    node.alarms.checkDevices(source);
    return node.alarms.troubles().stream()
        .map(trouble -> trouble.kind().name() + " " + trouble.subject() + ": " + trouble.message())
        .toList();
  }

  private static String alarm(String time) {
    return "device-offline fridge/gone id:a: the device is offline for " + time;
  }

  private void raise() {
    report("a", OFFLINE, node.now);
    assertThat(after(300)).containsExactly(alarm("5m"));
  }

  private void restart() {
    node.restart(0);
    node.read();
  }

  @BeforeEach
  void watchOneDevice() {
    watch(5, null);
    report("a", ONLINE, node.now);
  }

  @ParameterizedTest
  @EnumSource(names = {"ONLINE", "ASLEEP"})
  void neither_an_unknown_state_nor_a_reading_ends_the_alarm(Availability back) {
    raise();

    report("a", UNKNOWN, node.now);
    node.send("a", 1);
    assertThat(after(60)).containsExactly(alarm("6m"));
    report("a", back, node.now);

    assertThat(after(1)).isEmpty();
    assertThat(node.alarms.isNormal(GONE)).isTrue();
  }

  @Test
  void a_short_outage_raises_nothing() {
    report("a", OFFLINE, node.now);
    assertThat(after(299)).isEmpty();

    report("a", ASLEEP, node.now);

    assertThat(after(600)).isEmpty();
  }

  @Test
  void an_alarm_survives_an_edit_a_restart_and_an_older_online_message() {
    long before = node.now - 1;
    raise();

    watch(60, Duration.ofMinutes(1));
    restart();
    report("a", ONLINE, before);

    assertThat(after(120)).containsExactly(alarm("7m"));
    assertThat(node.alarms.isNormal(GONE)).isFalse();
  }

  @Test
  void the_message_that_a_restarted_node_has_doubted_does_not_end_the_alarm() {
    long onlineMillis = node.now;
    report("a", OFFLINE, onlineMillis);
    assertThat(after(300)).hasSize(1);

    report("a", ONLINE, onlineMillis + 5);

    assertThat(after(60)).containsExactly(alarm("6m"));
  }

  @Test
  void devices_have_a_minute_to_reconnect_after_a_restart() {
    watch(0, null);
    restart();

    report("a", OFFLINE, node.now);

    assertThat(after(59)).isEmpty();
    assertThat(after(1)).hasSize(1);
  }

  @Test
  void nothing_is_decided_before_the_devices_are_loaded() {
    raise();

    source = _ -> null;
    restart();

    assertThat(after(600)).containsExactly(alarm("15m"));
    assertThat(node.alarms.isCurrent()).isFalse();
    assertThat(node.alarms.hasEnded(GONE)).isFalse();
  }

  @Test
  void a_device_that_stays_away_ends_its_alarm_without_a_recovery() {
    report("b", ONLINE, node.now);
    raise();

    devices.remove("a");

    assertThat(after(10)).hasSize(1);
    assertThat(after(50)).isEmpty();
    assertThat(node.alarms.hasEnded(GONE)).isTrue();
    assertThat(node.alarms.isNormal(GONE)).isFalse();
  }

  @Test
  void the_rule_of_a_removed_device_is_quiet_at_once() {
    raise();

    devices.clear();
    var selector = new EndedSeries.Selector("fridge", Map.of(), null);
    node.alarms.setEnded(
        new EndedSeries(List.of(new EndedSeries.Ending("a", 1, 1, List.of(selector)))));

    assertThat(after(1)).isEmpty();
    assertThat(node.alarms.hasEnded(GONE)).isTrue();
    assertThat(after(600)).isEmpty();
  }

  @Test
  void a_condition_without_devices_raises_one_alarm_that_says_so() {
    source = DeviceAvailability.NONE;
    restart();

    assertThat(after(59)).isEmpty();
    assertThat(after(1))
        .singleElement()
        .asString()
        .startsWith("device-offline fridge/gone: this condition watches nothing");
  }

  @Test
  void devices_that_stay_online_cause_no_writes() {
    int before = node.writes;

    for (int i = 0; i < 100; i++) {
      report("a", ONLINE, node.now);
      after(60);
    }

    assertThat(node.writes).isEqualTo(before);
  }

  @Test
  void no_device_is_read_without_an_offline_condition() {
    node.watch("{id}", new Rule.Condition("warm", "t", Map.of(), 8.0, null, Duration.ZERO, null));

    source =
        _ -> {
          throw new AssertionError("the devices were read");
        };

    assertThat(after(60)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'repeat': '59s' | repeat",
        "'silence': '1h' | cannot be combined",
        "'field': 't' | cannot be combined"
      })
  void an_invalid_condition_is_refused(String setting, String error) {
    assertThatThrownBy(
            () -> SampleRules.air("'alarms': [{'name': 'a', 'offline': true, " + setting + "}]"))
        .hasMessageContaining(error);
  }
}
