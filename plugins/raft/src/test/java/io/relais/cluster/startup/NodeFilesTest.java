package io.relais.cluster.startup;

import static io.relais.cluster.StoreCluster.ENGINES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.state.AppliedMark;
import io.relais.cluster.state.EntryApplier;
import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.runtime.Clock;
import io.relais.storage.DataDirectory;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class NodeFilesTest {
  private static final UUID CLUSTER = new UUID(0, 1);

  private final Path data;
  private final Path setAside;

  NodeFilesTest(@TempDir Path data) throws IOException {
    this.data = data;
    setAside = data.resolve(DataDirectory.BEFORE_REPAIR);
    fill(5);
  }

  private NodeFiles open() throws IOException {
    return new NodeFiles(data, ENGINES);
  }

  private void fill(int index) throws IOException {
    NodeFiles files = open();
    files.makeFirstCheckpoint(new Position(1, index));
    var roster = Roster.ofFounders(Map.of("n1", InetSocketAddress.createUnresolved("h", 1)));
    new MembershipFiles(data)
        .write(new Membership(Membership.Phase.COPYING, CLUSTER, "n1", roster, "raft"));
    Path votes =
        Files.createDirectories(files.logFolder.resolve(CLUSTER + "/current")).resolve("raft-meta");
    Files.writeString(votes, "term=1\nvotedFor=\n");
  }

  private void assertEmptyWithFirstDataKept() throws IOException {
    assertThat(open().hasTables()).isFalse();
    assertThat(open().checkpoints.newest()).isEqualTo(Position.NONE);
    assertThat(data.resolve("log")).doesNotExist();
    assertThat(setAside.resolve("state/CURRENT")).exists();
    assertThat(setAside.resolve("checkpoints/%019d-1".formatted(5))).exists();
    assertThat(setAside.resolve("log/cluster")).exists();
    assertThat(new MembershipFiles(data).read()).extracting(Membership::cluster).isEqualTo(CLUSTER);
  }

  @Test
  void a_second_repair_keeps_the_data_from_before_the_first() throws IOException {
    open().setDataAside();
    fill(9);
    open().setDataAside();
    assertEmptyWithFirstDataKept();

    open().deleteDataSetAside(CLUSTER);

    assertThat(setAside).doesNotExist();
  }

  @Test
  void a_move_that_a_crash_has_interrupted_is_finished() throws IOException {
    Files.move(data.resolve("state"), Files.createDirectory(setAside).resolve("state"));
    Files.createDirectory(data.resolve("state"));

    open().setDataAside();

    assertEmptyWithFirstDataKept();
  }

  @Test
  void tables_with_a_missing_file_are_replaced_by_the_checkpoint_and_reported_once()
      throws IOException {
    markTablesAsCurrent();
    assertThat(repairsAtStart()).isZero();

    Files.delete(data.resolve("state/CURRENT"));

    assertThat(repairsAtStart()).isOne();
    assertThat(repairsAtStart()).isZero();
  }

  /// RocksDB hangs while reading some of the garbage that a power cut can leave, such as this
  /// record from an old log.
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void garbage_at_the_end_of_the_write_ahead_log_is_cut_off() throws IOException {
    markTablesAsCurrent();
    try (Tables tables = new RocksEngine().open(data.resolve("state"), 1 << 20)) {
      var writes = new Writes();
      writes.delete(new ByteWriter(8).sized("none"));
      tables.write(writes, false);
    }
    byte[] garbage = Arrays.copyOf(new byte[] {1, 2, 3, 4, 20, 0, 5, 9, 9, 9, 9}, 100);
    Files.write(writeAheadLogIn("state"), garbage, StandardOpenOption.APPEND);

    assertThat(repairsAtStart()).isZero();
  }

  @Test
  void a_checkpoint_with_an_incomplete_write_ahead_log_is_damaged() throws IOException {
    String checkpoint = "checkpoints/%019d-1".formatted(5);
    Files.write(writeAheadLogIn(checkpoint), new byte[] {1, 2, 3, 4, 1, 0, 1, 9});

    assertThatThrownBy(this::repairsAtStart)
        .isInstanceOfSatisfying(
            StoreException.class, failure -> assertThat(failure.isDamage()).isTrue());
  }

  private Path writeAheadLogIn(String folder) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve(folder))) {
      return files.filter(file -> file.toString().endsWith(".log")).findAny().orElseThrow();
    }
  }

  private void markTablesAsCurrent() throws IOException {
    try (var mark = new AppliedMark(data.resolve("log"))) {
      var point = new AppliedMark.Point(new Position(1, 5), 0);
      mark.write(point, point);
    }
  }

  private int repairsAtStart() throws IOException {
    Verdict verdict = DataInspection.inspect(data, ENGINES, false);
    open().follow(verdict);
    Membership membership = Objects.requireNonNull(verdict.membership());
    try (EntryApplier entries = open().open(membership, Clock.SYSTEM)) {
      assertThat(entries.last()).isEqualTo(new Position(1, 5));
      entries.nodeState.state.close();
    }
    return verdict.kind() == Verdict.Kind.INTACT ? 0 : 1;
  }

  @Test
  void joining_another_cluster_deletes_nothing() throws IOException {
    open().setDataAside();
    open().deleteDataSetAside(new UUID(0, 2));

    assertThat(open().hasDataSetAside()).isFalse();
    assertThat(data.resolve("cluster-" + CLUSTER + "/state/CURRENT")).exists();
  }
}
