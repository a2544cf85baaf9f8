package io.relais.plugins.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCheckTest {
  private static final int COMMITS = 400;

  @TempDir Path folder;

  private Path log;
  private byte[] intactLog;

  LogCheckTest() {
    log = Path.of("");
    intactLog = new byte[0];
  }

  /// Creates a write-ahead log without a clean end, by copying the store's files while the store is
  /// open.
  @BeforeEach
  void write() throws IOException {
    Path state = folder.resolve("open");
    try (RocksTables tables = RocksTables.open(state, 1 << 20)) {
      var random = new Random(5);
      for (int i = 0; i < COMMITS; i++) {
        var writes = new Writes();
        writes.head(i + 1, i, 0, 0, 0, 0, 0, 0, 0, 0);
        byte[] value = new byte[random.nextInt(400)];
        random.nextBytes(value);
        writes.put(new ByteWriter(8).u8(i), new ByteWriter(512).bytes(value));
        tables.write(writes, true);
      }
      Files.createDirectory(folder.resolve("copy"));
      try (Stream<Path> files = Files.list(state)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.copy(file, folder.resolve("copy").resolve(file.getFileName()));
        }
      }
    }
    try (Stream<Path> files = Files.list(folder.resolve("copy"))) {
      log = files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
    intactLog = Files.readAllBytes(log);
  }

  @Test
  @Tag("modules")
  void a_log_that_is_truncated_anywhere_is_not_reported_as_damaged() throws IOException {
    for (int length = intactLog.length; length > intactLog.length - 2048; length--) {
      Files.write(log, Arrays.copyOf(intactLog, length));

      assertThat(LogCheck.check(folder.resolve("copy"))).as("cut at %d", length).isEmpty();
    }
  }

  @Test
  void a_store_with_a_truncated_log_has_all_complete_commits() throws IOException {
    int maxCommits = COMMITS;
    for (int length = intactLog.length; length > intactLog.length - 2048; length -= 61) {
      Path truncatedStore = folder.resolve("cut" + length);
      copy(truncatedStore);
      Files.write(truncatedStore.resolve(log.getFileName()), Arrays.copyOf(intactLog, length));

      int found;
      try (RocksTables tables = RocksTables.open(truncatedStore, 1 << 20);
          Cursor cursor = tables.cursor(new byte[0], new byte[] {1})) {
        for (found = 0; cursor.isValid(); cursor.next(), found++) {
          assertThat(new ByteReader(cursor.key()).u8()).isEqualTo(found);
        }
      }
      assertThat(found).as("cut at %d", length).isLessThanOrEqualTo(maxCommits).isGreaterThan(300);
      maxCommits = found;
    }
    assertThat(maxCommits).isLessThan(COMMITS);
  }

  private void copy(Path to) throws IOException {
    Files.createDirectory(to);
    try (Stream<Path> files = Files.list(folder.resolve("copy"))) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  @Test
  void a_flipped_bit_in_the_middle_is_reported_with_its_file_and_offset() throws IOException {
    var random = new Random(7);
    for (int i = 0; i < 100; i++) {
      int at = random.nextInt(intactLog.length / 2);
      byte[] flipped = intactLog.clone();
      flipped[at] ^= (byte) (1 << random.nextInt(8));
      Files.write(log, flipped);

      var damages = LogCheck.check(folder.resolve("copy"));

      assertThat(damages).as("flipped at %d", at).hasSize(1);
      assertThat(damages.getFirst().file()).isEqualTo(log);
      assertThat(damages.getFirst().offset()).isBetween(at - 500L, (long) at);
    }
  }

  @Test
  void a_torn_older_log_is_truncated_if_the_newer_log_has_no_records() throws IOException {
    Path store = folder.resolve("copy");
    Path newer = log.resolveSibling("999999.log");
    int torn = intactLog.length - 3;
    for (byte[] newerContent : List.of(new byte[0], new byte[500])) {
      Files.write(log, Arrays.copyOf(intactLog, torn));
      Files.write(newer, newerContent);

      assertThat(LogCheck.checkAndCut(store)).isEmpty();

      assertThat(Files.size(log)).isLessThan(torn).isGreaterThan(torn - 500);
      assertThat(Files.size(newer)).isZero();
      assertThat(LogCheck.check(store)).isEmpty();
    }
    try (RocksTables tables = RocksTables.open(store, 1 << 20)) {
      assertThat(tables.get(new ByteWriter(8).u8(COMMITS - 2).copy())).isNotNull();
      assertThat(tables.get(new ByteWriter(8).u8(COMMITS - 1).copy())).isNull();
    }
  }

  @Test
  void a_truncated_older_log_is_damaged_if_the_newer_log_has_records() throws IOException {
    Files.write(log, Arrays.copyOf(intactLog, intactLog.length - 3));
    Files.write(log.resolveSibling("999999.log"), intactLog);

    assertThat(LogCheck.check(folder.resolve("copy")))
        .singleElement()
        .satisfies(damage -> assertThat(damage.file()).isEqualTo(log));
  }
}
