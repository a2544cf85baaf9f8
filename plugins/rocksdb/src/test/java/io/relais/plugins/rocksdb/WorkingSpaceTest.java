package io.relais.plugins.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkingSpaceTest {
  private static final int MEMTABLE = 100;

  @TempDir private Path folder;
  private long free = 20_000;
  private long finished;

  @Test
  void a_flush_and_a_compaction_do_not_change_the_usable_space() throws IOException {
    write("1.sst", 2_000);
    write("2.log", MEMTABLE);
    finished = 2_000;
    assertThat(space().usableBytes(2_000, MEMTABLE)).isEqualTo(20_000 - 2_000 - 14 * MEMTABLE);

    write("3.sst", MEMTABLE);
    write("4.sst", 9 * MEMTABLE);

    assertThat(space().usableBytes(2_000, MEMTABLE)).isEqualTo(20_000 - 2_000 - 14 * MEMTABLE);
  }

  @Test
  void files_beyond_the_working_space_lower_the_usable_space() throws IOException {
    write("1.sst", 2_000);
    write("2.sst", 5_000);

    assertThat(space().usableBytes(2_000, 0)).isEqualTo(13_000);
  }

  @Test
  void a_large_store_counts_the_finished_files_of_a_compaction() {
    finished = 50_000 + 5 * MEMTABLE;

    assertThat(space().usableBytes(50_000, 0)).isEqualTo(free - 7 * MEMTABLE);
  }

  @Test
  void a_deletion_during_the_measurement_is_not_taken_for_used_space() throws IOException {
    write("1.sst", 2_000);
    long[] readings = {free - 900, free, free};
    int[] next = {0};
    var space = new WorkingSpace(folder.toFile(), MEMTABLE, () -> readings[next[0]++], () -> 0);

    assertThat(space.usableBytes(2_000, 0)).isEqualTo(free - 12 * MEMTABLE);
  }

  private WorkingSpace space() {
    return new WorkingSpace(folder.toFile(), MEMTABLE, () -> free, () -> finished);
  }

  private void write(String name, int bytes) throws IOException {
    Files.write(folder.resolve(name), new byte[bytes]);
    free -= bytes;
  }
}
