package io.relais.cli.manager;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuotedCommandsTest {
  @Test
  void each_quoted_command_names_the_group_once() {
    assertThat(
            QuotedCommands.withGroup(
                "Run `relais manager start a`, `relais manager restore x --group g`, `relais manager create` or `relais manager add`",
                "g"))
        .isEqualTo(
            "Run `relais manager start a --group g`, `relais manager restore x --group g`, `relais manager create` or `relais manager add --group g`");
  }
}
