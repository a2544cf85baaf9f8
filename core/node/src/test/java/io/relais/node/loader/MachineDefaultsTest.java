package io.relais.node.loader;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.config.ThreadsConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the defaults that depend on the number of cores and the heap size. The odd heap sizes are
/// what the JVM reports with the Serial collector: 247 MiB for `-Xmx256m`, and 494 MiB for
/// `-Xmx512m`.
class MachineDefaultsTest {
  @ParameterizedTest
  @CsvSource({
    "1, 4096, 1",
    "2, 4096, 1",
    "4, 247, 3",
    "64, 30, 1",
    "64, 247, 4",
    "64, 494, 8",
    "64, 4096, 16"
  })
  void the_number_of_loops_depends_on_cores_and_heap(int cores, long heapMebibytes, int loops) {
    assertThat(ThreadsConfiguration.defaultLoops(cores, heapMebibytes << 20)).isEqualTo(loops);
  }

  @ParameterizedTest
  @CsvSource({"8, 1MiB", "123, 8MiB", "247, 16MiB", "494,", "4096,"})
  void a_small_heap_gets_a_smaller_store_cache(long heapMebibytes, String cache) {
    assertThat(MemoryDefaults.storeCache(heapMebibytes << 20)).isEqualTo(cache);
  }
}
