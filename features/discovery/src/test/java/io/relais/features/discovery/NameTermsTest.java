package io.relais.features.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which parts of an entity's name the dashboard may translate.
class NameTermsTest {
  private final Home home = new Home();

  private List<String> names() {
    return home.device().entities().stream()
        .map(entity -> entity.name() + " " + entity.nameTerms())
        .toList();
  }

  @Test
  void a_name_from_home_assistant_has_no_terms_even_if_relais_would_choose_the_same() {
    home.retain(
        """
        homeassistant/sensor/t/config {"dev": {"ids": "p"}, "name": "Temperature", "stat_t": "t"}
        homeassistant/sensor/h/config {"dev": {"ids": "p"}, "dev_cla": "humidity", "stat_t": "h"}
        homeassistant/light/l/config {"dev": {"ids": "p"}, "schema": "json", "brightness": true, "stat_t": "l", "cmd_t": "l/set"}
        """);

    assertThat(names())
        .containsExactlyInAnyOrder(
            "Temperature []", "Humidity [Humidity]", "Light [Light]", "Brightness [Brightness]");
  }

  @Test
  void tasmota_keeps_friendly_names_and_sensor_models_out_of_the_terms() {
    home.retain(
        """
        tasmota/discovery/AABBCCDDEEFF/config {"t": "f", "ft": "%prefix%/%topic%/", "rl": [1, 2], "fn": ["Switch board", null], "lt_st": 1}
        tasmota/discovery/AABBCCDDEEFF/sensors {"sn": {"DS18B20": {"Temperature": 4}}}
        """);

    assertThat(names())
        .contains(
            "Switch board []",
            "Switch 2 [Switch]",
            "Switch 2 brightness [brightness, Switch]",
            "DS18B20 Temperature [Temperature]",
            "Uptime [Uptime]");
  }

  @Test
  void a_homie_property_has_a_term_only_if_it_has_no_name() {
    home.retain(
        """
        homie/5/tank/$description {"nodes": {"a": {"properties": {"temperature": {}, "level": {"name": "Level"}}}}}
        """);

    assertThat(names()).containsExactlyInAnyOrder("temperature [temperature]", "Level []");
  }
}
