package io.relais.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainStartTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "start",
        "start --lan",
        "start -c relais.yaml --lan",
        "start --config ",
        "start --config /etc/relais/relais.yaml --set a=1,2 --set b=\"x\" --set c=${sys:user.name}",
        "start --listen :1883 --set start --listen tls://[::1]:8883"
      })
  void the_usual_forms_mean_the_same_as_with_picocli(String line) {
    String[] words = line.split(" ", -1);
    var command =
        (StartCommand)
            Main.commandLine(words).parseArgs(words).subcommand().commandSpec().userObject();

    assertThat(requireNonNull(PlainStart.parse(words)).sources())
        .isEqualTo(command.options.sources());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config --lan",
        "start --help",
        "start relais.yaml",
        "start --set",
        "start --set --lan",
        "start --set=a=1",
        "start --set @file",
        "start --lan --lan",
        "start -c a --config b",
        "start --unknown a"
      })
  void help_mistakes_and_other_forms_are_left_to_picocli(String line) {
    assertThat(PlainStart.parse(line.split(" ", -1))).isNull();
  }
}
