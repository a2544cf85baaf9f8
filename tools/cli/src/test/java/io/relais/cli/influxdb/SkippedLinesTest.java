package io.relais.cli.influxdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SkippedLinesTest {
  @Test
  void each_value_counts_once_for_its_measurement() {
    var skipped =
        new SkippedLines(
            """
            # line 1: a v=1 -1
            a\\ b,id=x\\ y v=1,note="w=2,\\"
            a v=1 -1
            ",x\\=y=t -5
            a\\ b,id=x\\ y v=2 -5
            a\\ b,id=z v=2 -5
            a\\ b,_measurement=x v=2 100
            not line protocol
            """);

    assertThat(skipped.count("a b", 99)).isEqualTo(4);
    assertThat(skipped.count("a b", 100)).isEqualTo(5);
    assertThat(skipped.count("a", 100)).isZero();
  }
}
