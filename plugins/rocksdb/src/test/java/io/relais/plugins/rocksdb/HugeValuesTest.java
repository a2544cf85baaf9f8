package io.relais.plugins.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests values that are so large that RocksDB stores each in its own blob file.
class HugeValuesTest {
  private static final int VALUE_BYTES = 3 << 20;

  private final Path home;
  private final Path folder;

  HugeValuesTest(@TempDir Path home) {
    this.home = home;
    folder = home.resolve("state");
  }

  private static ByteWriter key(int number) {
    return new ByteWriter(8).u1(number);
  }

  private static byte[] value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(number).nextBytes(value);
    return value;
  }

  private Tables openWith(int values) {
    Tables tables = RocksTables.open(folder, 1 << 20);
    var writes = new Writes();
    for (int i = 0; i < values; i++) {
      writes.put(key(i), new ByteWriter(VALUE_BYTES).bytes(value(i)));
    }
    tables.write(writes, true);
    tables.prepareCheckpoint();
    return tables;
  }

  private List<Path> files(String ending) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }

  private static void assertDamage(ThrowingCallable reading) {
    assertThatThrownBy(reading)
        .isInstanceOfSatisfying(
            StoreException.class,
            failure -> assertThat(failure.isDamage()).as(failure.getMessage()).isTrue());
  }

  @Test
  void table_files_stay_small_and_deleting_a_value_frees_its_space() throws IOException {
    try (Tables tables = openWith(3)) {
      assertThat(files(".sst")).singleElement().matches(file -> file.toFile().length() < 10_000);
      assertThat(tables.settledBytes().orElseThrow()).isGreaterThan(3L * VALUE_BYTES);
      var writes = new Writes();
      writes.delete(key(1));
      tables.write(writes, true);

      tables.reclaim();

      await().until(() -> tables.settledBytes().isPresent() && files(".blob").size() == 2);
      assertThat(Arrays.equals(tables.get(key(2).copy()), value(2))).isTrue();
    }
  }

  @Test
  void a_copy_of_a_checkpoint_has_the_values() throws IOException {
    try (Tables tables = openWith(2)) {
      tables.checkpoint(home.resolve("checkpoint"));
    }
    Path copy = Files.createDirectory(home.resolve("copy"));

    new RocksEngine().copy(home.resolve("checkpoint"), copy);

    try (Tables tables = RocksTables.open(copy, 1 << 20)) {
      assertThat(Arrays.equals(tables.get(key(1).copy()), value(1))).isTrue();
    }
  }

  @Test
  void a_scrub_reports_the_bytes_that_it_has_read_and_can_be_stopped() {
    try (Tables tables = openWith(12)) {
      List<Long> steps = new ArrayList<>();
      List<Long> stopped = new ArrayList<>();

      tables.scrub(steps::add);
      tables.scrub(bytes -> stopped.add(bytes) && bytes < VALUE_BYTES);

      assertThat(steps.stream().mapToLong(bytes -> bytes).sum())
          .isBetween(12L * VALUE_BYTES, 13L * VALUE_BYTES);
      assertThat(stopped).hasSizeLessThan(steps.size());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"flipped", "cut", "empty", "missing"})
  void a_damaged_file_is_found_by_a_read_a_scrub_and_a_verification(String fault)
      throws IOException {
    openWith(2).close();
    Path file = files(".blob").getLast();
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    switch (fault) {
      case "flipped" -> Files.write(file, bytes);
      case "cut" -> Files.write(file, Arrays.copyOf(bytes, 1_000));
      case "empty" -> Files.write(file, new byte[0]);
      default -> Files.delete(file);
    }

    assertDamage(() -> open(tables -> tables.get(key(1).copy())));
    assertDamage(() -> open(tables -> tables.scrub(_ -> true)));
    assertDamage(() -> open(Tables::verify));
  }

  private void open(Consumer<Tables> reading) {
    try (Tables tables = RocksTables.open(folder, 1 << 20)) {
      reading.accept(tables);
    }
  }
}
