package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.DeviceControl;
import io.relais.api.DeviceControl.Action;
import io.relais.api.DiscoveredDevice;
import io.relais.api.ValueStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceControlsTest {
  private final Home home = new Home();
  private final List<String> sent = new ArrayList<>();

  private DiscoveredDevice.Entity announce(String topic, String payload) {
    home.retain(
        """
        homeassistant/switch/a/config {"name": "A lamp", "cmd_t": "%s", "pl_on": "%s"}"""
            .formatted(topic, payload));
    return home.device().entities().getFirst();
  }

  private void switchOn(@Nullable DeviceControl seen) {
    home.views
        .controls()
        .send(
            home.announced(),
            new DeviceControl.Request(
                "switch/a", Action.ON, null, seen == null ? null : seen.fingerprint(), null),
            _ -> sent.add("audit"));
  }

  @ParameterizedTest
  @CsvSource({"lock/set, ON", "lamp/set, UNLOCK"})
  void a_command_needs_confirmation_on_first_use_and_after_each_change(
      String topic, String payload) {
    home.taps.tap("+/set", message -> sent.add(message.topic()));
    DeviceControl seen = announce("lamp/set", "ON").control();
    assertThatThrownBy(() -> switchOn(null)).hasMessageContaining("lamp/set");
    switchOn(seen);
    switchOn(null);

    announce(topic, payload);

    assertThatThrownBy(() -> switchOn(null)).hasMessageContaining("have changed");
    assertThatThrownBy(() -> switchOn(seen)).hasMessageContaining("have changed");
    assertThat(sent).containsExactly("audit", "lamp/set", "audit", "lamp/set");
  }

  @Test
  void a_command_topic_shared_with_another_device_is_flagged() {
    home.retain(
        """
        homeassistant/lock/d/config {"name": "Door", "cmd_t": "lock/set"}""");

    assertThat(requireNonNull(announce("lock/set", "UNLOCK").control()).sharedWith())
        .containsExactly("Door");
  }

  @ParameterizedTest
  @CsvSource({"$delayed/1/lock", "a/+", "a\\nb"})
  void a_reserved_or_invalid_command_topic_gives_no_control(String topic) {
    assertThat(announce(topic, "ON").problem()).contains("command topic must not");
    assertThatThrownBy(() -> switchOn(null)).hasMessageContaining("command topic must not");
  }

  @Test
  void a_shared_link_gets_no_control_and_no_value_from_an_unrecorded_topic() {
    String config =
        """
        homeassistant/switch/a/config {"name": "A", "cmd_t": "set", "stat_t": "lamp"}
        lamp ON""";
    home.retain(config);
    home.history.keep(null, home.announced(), List.of());
    var tile =
        new Board.Tile(
            Board.Kind.VALUE,
            "A",
            "a",
            "a",
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            home.device().id(),
            "switch/a",
            null);
    assertThat(requireNonNull(home.views.forCaller(Home.OPERATOR).of(tile)).control()).isNotNull();

    home.retain(config.replace("lamp", "secret"));

    assertThat(home.views.forCaller(null).of(tile))
        .isEqualTo(
            new BoardValues.Live(
                ValueStatus.STALE,
                "switch",
                null,
                null,
                null,
                new BoardValues.Source("A", "A", List.of(), false, false, null)));
  }
}
