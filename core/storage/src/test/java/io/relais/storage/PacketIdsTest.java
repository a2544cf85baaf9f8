package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PacketIdsTest {
  @Test
  void the_set_agrees_with_a_bit_set_after_random_operations() {
    var random = new Random(Long.getLong("relais.seed", 1));
    var ids = new PacketIds();
    var model = new BitSet();

    for (int step = 0; step < 5_000; step++) {
      int id = 65_535 - 655 * random.nextInt(100);
      assertThat(ids.contains(id)).isEqualTo(model.get(id));
      boolean adds = random.nextBoolean();
      if (adds) {
        ids.add(id);
      } else {
        assertThat(ids.remove(id)).isEqualTo(model.get(id));
      }
      model.set(id, adds);
    }

    assertThat(ids.toBits()).isEqualTo(model);
    assertThat(ids.heapBytes()).isLessThanOrEqualTo(256);
  }
}
