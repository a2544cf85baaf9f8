package io.relais.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BenchCommandTest {
  @Test
  void the_number_of_connections_is_limited_by_the_open_file_limit() {
    assertThat(BenchCommand.problemWithFiles(850, 1_000, 50)).isNull();
    assertThat(BenchCommand.problemWithFiles(851, 1_000, 50))
        .contains(
            "851 simultaneous connections", "the 850 that fit", "1000 open files", "ulimit -n");
  }
}
