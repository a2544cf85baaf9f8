package io.relais.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.access.Policy;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.node.loader.Loaded;
import io.relais.server.ServerNode;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The store of a node fails after the node has joined its cluster, but before it is ready.
class FailingStartTest {
  /// Corrupts every log entry after those that the node needs to join the cluster. The first
  /// corrupted entry is the one that sets the limits, which is also the first entry that reaches
  /// the applier.
  private record Corrupting(ReplicatedLog.Replica replica) implements ReplicatedLog.Replica {
    private static final int ENTRIES_TO_JOIN = 3;

    @Override
    public void apply(Position at, byte[] entry) {
      replica.apply(at, at.index() < ENTRIES_TO_JOIN ? entry : new byte[] {99});
    }

    @Override
    public Position newestCheckpoint() {
      return Position.NONE;
    }

    @Override
    public Position makeCheckpoint() {
      return Position.NONE;
    }

    @Override
    public void fetchCheckpoint(String from) {}
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void startup_fails_with_the_cause_and_leaves_nothing_running() throws IOException {
    int port = ServerProcess.freePort();
    List<String> settings =
        List.of("store=memory", "admin.bind=127.0.0.1:" + port, "tenants.acme.users=alice");
    Loaded loaded =
        ConfigurationLoader.load(
            new Sources(null, Map.of(), List.of("tcp://127.0.0.1:0"), settings));
    var log = new MemoryLog(1, false);
    var extensions =
        new ServerNode.Extensions(
            List.of(), Policy.OPEN, replica -> log.open("n1", new Corrupting(replica)));
    var failure = new CompletableFuture<Throwable>();

    assertThatThrownBy(() -> ServerNode.start(loaded, extensions, "test", failure::complete))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("The node has failed during its start: ")
        .hasMessageContaining("has the format 99");

    assertThat(failure).isDone();
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(socket.isBound()).isTrue();
    }
  }
}
