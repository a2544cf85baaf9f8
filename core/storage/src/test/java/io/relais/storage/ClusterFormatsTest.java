package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterFormatsTest {
  @Test
  void nodes_work_together_if_each_reads_what_the_other_writes() {
    var old = new ClusterFormats(1, 1, 1);
    var readsNew = new ClusterFormats(1, 1, 2);
    var writesNew = new ClusterFormats(2, 1, 2);

    assertThat(old.worksWith(readsNew)).isTrue();
    assertThat(readsNew.worksWith(writesNew)).isTrue();
    assertThat(old.worksWith(writesNew)).isFalse();
    assertThat(writesNew.worksWith(old)).isFalse();
    assertThat(readsNew.worksWith(new ClusterFormats(2, 2, 2))).isFalse();
  }
}
