package io.relais.plugins.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamageTest {
  private final Path home;
  private final Path folder;

  DamageTest(@TempDir Path home) {
    this.home = home;
    folder = home.resolve("state");
  }

  private Tables openWithTableFile() {
    Tables tables = RocksTables.open(folder, 1 << 20);
    var writes = new Writes();
    writes.put(new ByteWriter(8).sized("key"), new ByteWriter(8).sized("x".repeat(60_000)));
    tables.write(writes, true);
    tables.prepareCheckpoint();
    return tables;
  }

  private static Path find(Path in, String namePart) throws IOException {
    try (Stream<Path> files = Files.list(in)) {
      return files
          .filter(file -> file.getFileName().toString().contains(namePart))
          .findAny()
          .orElseThrow();
    }
  }

  private static void flipBit(Path file, int position) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= 1;
    Files.write(file, bytes);
  }

  private static void assertDamage(ThrowingCallable reading) {
    assertThatThrownBy(reading)
        .isInstanceOfSatisfying(
            StoreException.class, failure -> assertThat(failure.isDamage()).isTrue());
  }

  @Test
  void a_flipped_bit_is_damage_for_a_scrub_a_read_and_a_checkpoint() throws IOException {
    try (Tables tables = openWithTableFile()) {
      List<Long> sizes = new ArrayList<>();
      tables.scrub(sizes::add);
      assertThat(sizes).containsExactly(Files.size(find(folder, ".sst")));

      flipBit(find(folder, ".sst"), 30_000);
      tables.checkpoint(home.resolve("copy"));

      assertDamage(() -> tables.scrub(_ -> true));
      assertDamage(() -> tables.get(new ByteWriter(8).sized("key").copy()));
      assertDamage(() -> tables.verifyCheckpoint(home.resolve("copy")));
    }
  }

  @Test
  void a_missing_table_file_is_damage() throws IOException {
    try (Tables tables = openWithTableFile()) {
      Files.delete(find(folder, ".sst"));
      assertDamage(() -> tables.scrub(_ -> true));
    }
    assertDamage(() -> RocksTables.open(folder, 1 << 20));
  }

  @Test
  void a_flipped_bit_in_the_manifest_of_a_copy_is_damage() throws IOException {
    try (Tables tables = openWithTableFile()) {
      tables.checkpoint(home.resolve("copy"));
      flipBit(find(home.resolve("copy"), "MANIFEST"), 20);
      assertDamage(() -> tables.verifyCheckpoint(home.resolve("copy")));
    }
  }
}
