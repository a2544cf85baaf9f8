package io.relais.plugins.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests [FileCheck] on stores that are built from a script: `w` writes a batch, `f` flushes, and
/// `r` restarts.
class FileCheckTest {
  private static final int RECORD_HEADER_BYTES = 7;

  private final Path home;
  private final Path folder;
  private int batches;

  FileCheckTest(@TempDir Path home) {
    this.home = home;
    folder = home.resolve("state");
  }

  @ParameterizedTest
  @ValueSource(strings = {"w", "wrw", "wfw", "wfrw", "wrrw", "wrffw", "wfwrwfwrw", "wfwfwfwfwfw"})
  void intact_tables_pass_although_the_last_flushed_writes_left_no_record(String script) {
    run(script);

    assertThatCode(() -> FileCheck.ofUsedTables(folder)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"wrw", "wfw", "wrwrw", "wfwrw", "wrwfw", "wrwfwfw"})
  void a_manifest_that_is_cut_at_any_record_is_damage_unless_nothing_is_lost(String script)
      throws IOException {
    run(script);
    String name = Files.readString(folder.resolve("CURRENT")).strip();
    byte[] manifest = Files.readAllBytes(folder.resolve(name));
    ByteBuffer records = ByteBuffer.wrap(manifest).order(ByteOrder.LITTLE_ENDIAN);

    for (int end = 0;
        end < manifest.length;
        end += RECORD_HEADER_BYTES + records.getChar(end + 4)) {
      Path copy = copy("cut-" + end);
      Files.write(copy.resolve(name), Arrays.copyOf(manifest, end));

      Throwable failure = catchThrowable(() -> FileCheck.ofUsedTables(copy));
      if (failure == null) {
        assertHasAllBatches(copy);
      } else {
        assertThat(failure)
            .isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.isDamage()).isTrue());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"w", "wrw", "wfw"})
  void the_loss_of_a_log_that_was_being_flushed_is_damage(String script) throws IOException {
    Path crashed;
    try (Tables tables = runAndKeepOpen(script)) {
      crashed = copy("crashed");
      tables.prepareCheckpoint();
      write(tables);
    }
    Path newest = LogCheck.logsIn(folder).getLast();
    Files.copy(newest, crashed.resolve(newest.getFileName()));
    FileCheck.ofUsedTables(crashed);

    List<Path> logs = LogCheck.logsIn(crashed);
    assertThat(logs).hasSize(2);
    Files.delete(logs.getFirst());

    assertThatThrownBy(() -> FileCheck.ofUsedTables(crashed)).hasMessageContaining("are missing");
  }

  @Test
  void a_missing_log_is_damage() throws IOException {
    run("wfw");
    Files.delete(LogCheck.logsIn(folder).getFirst());

    assertThatThrownBy(() -> FileCheck.ofUsedTables(folder)).hasMessageContaining("is missing");
  }

  private void run(String script) {
    runAndKeepOpen(script).close();
  }

  private Tables runAndKeepOpen(String script) {
    Tables tables = RocksTables.open(folder, 1 << 20);
    for (int position = 0; position < script.length(); position++) {
      char step = script.charAt(position);
      switch (step) {
        case 'w' -> write(tables);
        case 'f' -> tables.prepareCheckpoint();
        default -> {
          tables.close();
          tables = RocksTables.open(folder, 1 << 20);
        }
      }
    }
    return tables;
  }

  /// Writes a batch that ends like the last batch of a QoS 2 flow: with a deletion that cancels a
  /// write.
  private void write(Tables tables) {
    var writes = new Writes();
    writes.put(key(batches), new ByteWriter(8).sized("value"));
    writes.put(key(-1), new ByteWriter(8).sized("temporary"));
    writes.deleteOnce(key(-1));
    writes.head(batches + 1, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    tables.write(writes, false);
    batches++;
  }

  private static ByteWriter key(int number) {
    return new ByteWriter(8).sized("key" + number);
  }

  private void assertHasAllBatches(Path copy) {
    try (Tables tables = RocksTables.open(copy, 1 << 20)) {
      for (int i = 0; i < batches; i++) {
        assertThat(tables.get(key(i).copy())).as("batch %d in %s", i, copy).isNotNull();
      }
    }
  }

  private Path copy(String name) throws IOException {
    Path copy = Files.createDirectory(home.resolve(name));
    new RocksEngine().copy(folder, copy);
    return copy;
  }
}
