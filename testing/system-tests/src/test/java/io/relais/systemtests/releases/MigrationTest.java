package io.relais.systemtests.releases;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.storage.DataDirectory;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Interrupts the migration that runs at the first start on a data directory of store format 1, at
/// one point after another.
@Tag("faults")
class MigrationTest {
  private static final Sample SAMPLE = new Sample("5b12257", Sample.Kind.NODE);

  /// The number of writes or syncs between interruption points. With 1, every write and every sync
  /// is tested.
  private static final int STEP = Integer.getInteger("relais.chaos.step", 5);

  private final Random random = new Random(Long.getLong("relais.seed", 1));
  private FaultyDisk disk;
  private Path data;

  @BeforeEach
  void makeDisk(@TempDir Path home) {
    disk = new FaultyDisk(home);
    data = disk.watched().resolve("n1");
  }

  @Test
  void a_power_cut_loses_nothing_and_the_next_start_finishes() throws IOException {
    int passes = random.nextInt(STEP);
    for (; runInterrupted(disk::killAtSync, passes) != null; passes += STEP) {
      FaultyDisk.Remains[] kinds = FaultyDisk.Remains.values();
      disk.cut(kinds[random.nextInt(kinds.length)], random);

      assertMigrationFinishes();
    }
    assertThat(passes).as("syncs of a migration").isGreaterThan(10);
  }

  @Test
  void a_full_disk_loses_nothing_and_the_next_start_finishes() throws IOException {
    int passes = random.nextInt(STEP);
    IntConsumer fill = writes -> disk.failWrites(FaultyDisk.Fault.ENOSPC, writes);
    for (ServerProcess node; (node = runInterrupted(fill, passes)) != null; passes += STEP) {
      assertThat(node.awaitEnd(TIMEOUT)).isEqualTo(1);
      assertThat(node.output()).contains(disk.watched().toString(), "No space left on device");

      assertMigrationFinishes();
    }
    assertThat(passes).as("writes of a migration").isGreaterThan(10);
  }

  /// Simulates a kill after the migration has deleted some or all of the old database files. The
  /// migration does not sync between these deletions, so the other tests, which interrupt it at
  /// writes and syncs, never reach these states.
  @ParameterizedTest
  @ValueSource(strings = {"state/CURRENT", "state"})
  void a_kill_while_the_old_tables_are_deleted_loses_nothing(String deleted, @TempDir Path other)
      throws IOException {
    SAMPLE.unpack(disk.watched());
    SAMPLE.unpack(other);
    migrate(other.resolve("n1"));
    Files.move(other.resolve("n1/state"), data.resolve("state.migrating"));
    Files.writeString(
        data.resolve("format"), "relais store format 1, being replaced by format 5\n");

    DataDirectory.delete(data.resolve(deleted));

    assertMigrationFinishes();
  }

  @Test
  void a_damaged_store_is_not_migrated() throws IOException {
    SAMPLE.unpack(disk.watched());
    Path sorted =
        data.resolve(
            Contents.files(data).keySet().stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .findFirst()
                .orElseThrow());
    byte[] bytes = Files.readAllBytes(sorted);
    bytes[100] ^= 1;
    Files.write(sorted, bytes);
    Map<Path, String> before = Contents.files(data);

    try (RelaisProcess node = launch()) {
      assertThat(node.process().awaitEnd(TIMEOUT)).isEqualTo(1);
      assertThat(node.output()).contains("The store is damaged", sorted.getFileName().toString());
    }
    assertThat(Contents.files(data)).isEqualTo(before);
  }

  /// Starts a node on the old release's data directory, and injects a fault after `passes` disk
  /// operations.
  ///
  /// @return the node's process, which has exited, or null if the migration finished before the
  ///   fault
  private @Nullable ServerProcess runInterrupted(IntConsumer fault, int passes) throws IOException {
    DataDirectory.delete(data);
    SAMPLE.unpack(disk.watched());
    disk.adopt();
    disk.heal();
    fault.accept(passes);
    try (RelaisProcess node = launch()) {
      ServerProcess process = node.process();
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(TIMEOUT)
          .until(() -> !process.isAlive() || process.output().contains("Relais is ready"));
      process.kill();
      process.awaitEnd(TIMEOUT);
      assertThat(disk.violations()).as(process.output()).isZero();
      boolean isOver =
          Files.readString(data.resolve("format")).contains("format " + DataDirectory.FORMAT);
      return isOver ? null : process;
    }
  }

  private RelaisProcess launch() {
    return RelaisProcess.launch(disk.environment(), "node.id=n1", "store=disk", "data=" + data);
  }

  private void assertMigrationFinishes() throws IOException {
    migrate(data);

    assertThat(data.resolve("format")).hasContent("relais store format 5");
    assertThat(data.resolve("state.migrating")).doesNotExist();
    Contents.assertSame(data, SAMPLE);
  }

  private static void migrate(Path path) throws IOException {
    try (DataDirectory directory = DataDirectory.open(path, new RocksEngine())) {
      directory.migrate();
    }
  }
}
