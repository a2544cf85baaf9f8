package io.relais.cluster.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.runtime.Clock;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests transfers of a checkpoint. Node n2 downloads the checkpoint from node n1.
class CheckpointTransferTest {
  private record Member(String node) implements Peers.Duties {
    @Override
    public Presence presence() {
      return new Presence(
          node,
          Presence.Standing.MEMBER,
          "c",
          true,
          false,
          new Roster(0, 2, Map.of()),
          true,
          "",
          0,
          "raft",
          2,
          -1,
          null,
          new Health(1, false, false, false, 0, List.of(), 0, -1, Long.MAX_VALUE));
    }

    @Override
    public boolean onEntry(byte[] entry) {
      return false;
    }

    @Override
    public String onChange(Peers.Change change, String member) {
      return "nothing changes here";
    }
  }

  private final InetSocketAddress first = free();
  private final InetSocketAddress second = free();
  private final Map<String, InetSocketAddress> members = Map.of("n1", first, "n2", second);
  private final Peers n1 = new Peers("n1", first, members, null, new Member("n1"));
  private final Peers n2 = new Peers("n2", second, members, null, new Member("n2"));
  private final byte[] contents = new byte[300_000];
  private final StoreHealth senderHealth = new StoreHealth();
  private final Path home;
  private final Checkpoints sent;
  private final Checkpoints received;
  private final CheckpointTransfer sender;
  private final CheckpointTransfer receiver;

  CheckpointTransferTest(@TempDir Path home) throws IOException {
    this.home = home;
    sent = new Checkpoints(home.resolve("n1/checkpoints"), new RocksEngine());
    received = new Checkpoints(home.resolve("n2/checkpoints"), new RocksEngine());
    sender = new CheckpointTransfer(sent, n1.transfers(), senderHealth, Clock.SYSTEM);
    receiver = new CheckpointTransfer(received, n2.transfers(), new StoreHealth(), Clock.SYSTEM);
    new Random(1).nextBytes(contents);
    addCheckpoint(5);
    await().atMost(Duration.ofSeconds(60)).until(() -> n2.transfers().isReachable("n1"));
  }

  private static InetSocketAddress free() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new InetSocketAddress(free.getInetAddress(), free.getLocalPort());
    }
  }

  /// Adds a checkpoint to n1. The checkpoint has an extra file named `contents`, which RocksDB
  /// ignores.
  private void addCheckpoint(int index) throws IOException {
    try (Tables tables = new RocksEngine().open(home.resolve("n1/state"), 1 << 20)) {
      var writes = new Writes();
      writes.put(new ByteWriter(8).sized("key"), new ByteWriter(8).sized("x".repeat(60_000)));
      tables.write(writes, true);
      tables.checkpoint(sent.download());
    }
    Files.write(sent.download().resolve("contents"), contents);
    sent.accept("%019d-1".formatted(index));
    sent.useDownloaded();
  }

  @AfterEach
  void close() {
    n1.close();
    n2.close();
  }

  @Test
  void an_interrupted_download_resumes_with_the_same_checkpoint() throws IOException {
    Path file = received.download().resolve("contents");
    breakDownload();
    // Overwrite the partial download with zeros. If the zeros are still there at the end, these
    // bytes were not sent again.
    Files.write(file, new byte[100_000]);
    addCheckpoint(6);
    addCheckpoint(7);

    String name = receiver.download("n1", Position.NONE);

    assertThat(Checkpoints.position(name)).isEqualTo(new Position(1, 5));
    Arrays.fill(contents, 0, 100_000, (byte) 0);
    assertThat(file).hasBinaryContent(contents);
  }

  /// Runs a download that fails partway. The receiver refuses a file name that begins with a dot,
  /// so the download stops at that file.
  private void breakDownload() throws IOException {
    Path refused = Files.createFile(home.resolve("n1/checkpoints/%019d-1/.refused".formatted(5)));
    assertThatThrownBy(() -> receiver.download("n1", Position.NONE))
        .hasMessageContaining(".refused");
    try (Stream<Path> all = Files.walk(home.resolve("n1"))) {
      for (Path copy : all.filter(path -> path.endsWith(refused.getFileName())).toList()) {
        Files.delete(copy);
      }
    }
  }

  @Test
  void a_damaged_copy_is_deleted_and_the_sender_is_notified() throws IOException {
    try (Stream<Path> files = Files.walk(home.resolve("n1/checkpoints"))) {
      Path table = files.filter(file -> file.toString().endsWith(".sst")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[bytes.length / 2] ^= 1;
      Files.write(table, bytes);
    }

    assertThatThrownBy(() -> receiver.download("n1", Position.NONE))
        .isInstanceOf(CheckpointStorage.DamagedCopyException.class);

    assertThat(received.download()).doesNotExist();
    await().atMost(Duration.ofSeconds(60)).until(() -> senderHealth.damage() != null);
    assertThat(senderHealth.damage()).contains(".sst");
  }

  @Test
  void a_checkpoint_that_is_not_newer_is_not_downloaded() throws IOException {
    assertThat(receiver.download("n1", new Position(1, 5))).isEmpty();
    assertThat(received.download()).isEmptyDirectory();
  }

  @Test
  void the_log_is_kept_for_a_node_that_downloads() throws IOException {
    try (var keeper =
        new CheckpointKeeper(
            sender,
            Map::of,
            new HeapTables(),
            () -> {},
            Executors.newSingleThreadExecutor(),
            Clock.SYSTEM)) {
      assertThat(keeper.begin(false)).isEqualTo(new Position(1, 5));

      receiver.download("n1", Position.NONE);

      assertThat(keeper.begin(false)).isEqualTo(Position.NONE);
      assertThat(keeper.begin(true)).as("with a full disk").isEqualTo(new Position(1, 5));
    }
  }
}
