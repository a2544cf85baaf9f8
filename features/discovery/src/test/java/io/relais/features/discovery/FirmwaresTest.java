package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.DeviceControl;
import io.relais.api.DeviceControl.Action;
import io.relais.api.StoredField;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

class FirmwaresTest {
  private final Home home = new Home();

  static Stream<String> stories() throws IOException {
    return Stream.of(
            Files.readString(Path.of("src/test/resources/firmwares.txt")).split("\n\n", -1))
        .skip(1);
  }

  @ParameterizedTest
  @MethodSource("stories")
  void the_page_the_history_and_the_commands_are_right(String story) {
    home.history.keepBelow(null, List.of("#"), null);

    for (String line : story.lines().skip(1).toList()) {
      String rest = line.substring(2);
      switch (line.charAt(0)) {
        case '+' -> home.advance(Duration.parse(rest));
        case '=' -> assertShows(rest);
        case '?' ->
            assertThat(home.device().problem() + home.device().entities().getFirst().problem())
                .contains(rest);
        case '>' ->
            assertThat(send(rest.split(": ", 2)[0].split("/", -1)))
                .isEqualTo(rest.split(": ", 2)[1]);
        default -> home.retain(line);
      }
    }
  }

  private void assertShows(String expected) {
    assertThat(home.device().status() + ": " + home.summaries().getFirst()).isEqualTo(expected);
    for (var entity : home.device().entities()) {
      JsonNode value = entity.value();
      if (value != null) {
        StoredField field = requireNonNull(entity.history());
        assertThat(home.stored)
            .containsEntry(
                field.measurement() + "." + field.field(),
                value.isString()
                    ? value.asString()
                    : (Object)
                        (value.isBoolean() ? value.asBoolean() ? 1.0 : 0.0 : value.asDouble()));
      }
    }
  }

  private String send(String[] words) {
    var entity =
        home.device().entities().stream()
            .filter(candidate -> candidate.name().equals(words[0]))
            .findFirst()
            .orElseThrow();
    var sent = new StringJoiner(", ");
    home.taps.tap(
        "#",
        message ->
            sent.add((message.topic() + " " + new String(message.payload(), UTF_8)).strip()));
    home.views
        .controls()
        .send(
            home.announced(),
            new DeviceControl.Request(
                requireNonNull(entity.id()),
                Action.valueOf(words[1]),
                words.length > 2 ? Integer.valueOf(words[2]) : null,
                requireNonNull(entity.control()).fingerprint(),
                null),
            _ -> {});
    return sent.toString();
  }

  @Test
  void motion_ends_after_its_delay_and_the_model_names_the_manufacturer_only_once() {
    home.retain(
        """
        homeassistant/binary_sensor/m/config {"name": "Motion", "stat_t": "m", "off_dly": 30, "dev": {"ids": "m", "mf": "Shelly", "mdl": "Shelly Motion", "sa": "Hall"}}
        m ON""");
    assertThat(home.summaries()).containsExactly("m ONLINE, Motion true");

    home.advance(Duration.ofSeconds(30));

    assertThat(home.summaries()).containsExactly("m ONLINE, Motion false");
    assertThat(home.device().model() + ", " + home.device().room())
        .isEqualTo("Shelly Motion, Hall");
  }
}
