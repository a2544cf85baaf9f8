package io.relais.features.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Retained;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetainedCommandsTest {
  private final Home home = new Home();

  private List<String> found() {
    return new RetainedCommands(home.taps, home.store)
        .of(home.announced()).stream().map(Retained::topic).toList();
  }

  @ParameterizedTest
  @CsvSource({"pump/state, false, 1", "pump/state, true, 0", "pump/set, false, 0"})
  void a_retained_command_is_reported_unless_the_device_expects_it(
      String stateTopic, boolean asksForRetained, int count) {
    home.retain(
        """
        homeassistant/switch/pump/config {"name": "Pump", "stat_t": "%s", "cmd_t": "pump/set", "ret": %s}
        pump/state ON
        pump/set ON"""
            .formatted(stateTopic, asksForRetained));

    assertThat(found()).hasSize(count).allMatch("pump/set"::equals);
  }

  @Test
  void tasmota_takes_any_spelling_of_a_command() {
    home.retain(
        """
        tasmota/discovery/AABBCCDDEEFF/config {"dn": "Plug", "t": "plug", "ft": "%prefix%/%topic%/", "tp": ["cmnd", "stat", "tele"], "rl": [1], "state": ["OFF", "ON"], "onln": "Online", "ofln": "Offline"}
        cmnd/plug/power1 ON
        cmnd/other/POWER ON
        stat/plug/POWER ON""");

    assertThat(found()).containsExactly("cmnd/plug/power1");
  }
}
