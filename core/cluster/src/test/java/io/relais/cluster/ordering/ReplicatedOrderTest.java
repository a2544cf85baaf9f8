package io.relais.cluster.ordering;

import static io.relais.cluster.Fakes.fake;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.Store;
import io.relais.cluster.TestPresence;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Receipt;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.state.EntryApplier;
import io.relais.cluster.state.LateEffects;
import io.relais.cluster.state.LogEntry;
import io.relais.cluster.state.NodeState;
import io.relais.cluster.state.ReplicaCheck;
import io.relais.runtime.Clock;
import io.relais.runtime.ManualClock;
import io.relais.storage.Command;
import io.relais.storage.CommandCodec;
import io.relais.storage.Outcome;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatedOrderTest {
  /// A log that starts with one entry, and accepts further entries immediately. Node n2 is always
  /// silent.
  private record ShortLog(Replica replica) implements ReplicatedLog {
    static ReplicatedLog open(byte[] first, Replica replica) {
      replica.apply(new Position(0, 0), first);
      return new ShortLog(replica);
    }

    @Override
    public Receipt propose(byte[] entry) {
      replica.apply(new Position(0, 1), entry);
      return Receipt.TAKEN;
    }

    @Override
    public String leader() {
      return "n1";
    }

    @Override
    public Status status() {
      return new Status("n1", 0, Set.of("n1"), 0, 0);
    }

    @Override
    public Set<String> silent(Duration since) {
      return Set.of("n2");
    }

    @Override
    public void requestCheckpoint() {}

    @Override
    public void setMembers(List<String> voters) {
      throw new UnsupportedOperationException("There is one member");
    }

    @Override
    public void transferLeadership(String to) {
      throw new UnsupportedOperationException("There is one member");
    }

    @Override
    public void close() {}
  }

  @Test
  void a_leader_that_is_always_busy_still_releases_the_sessions_of_a_silent_node()
      throws Exception {
    ByteWriter first =
        LogEntry.begin(2, new Command.BeginBatch("n2", 1, 1), 1, 1, ReplicaCheck.Report.NONE);
    for (int i = 0; i < 2_500; i++) {
      CommandCodec.write(first, new Command.Claim("c" + i, "n2", 1, true, false, 0, 10, null));
    }
    try (Store store =
        Store.ofCluster(
            "n1", new HeapTables(), replica -> ShortLog.open(first.copy(), replica), _ -> {})) {
      store.start(StoreLimits.defaults(), new LateEffects());

      submitContinuously(store.lane(Runnable::run), store);

      await().atMost(Duration.ofSeconds(60)).until(() -> store.clientIds().isEmpty());
    }
  }

  /// Submits a new command from the callback of the previous one, which runs on the applier. So a
  /// command is always waiting whenever that thread could send a log entry.
  private static void submitContinuously(Lane lane, Store store) {
    if (!store.clientIds().isEmpty()) {
      lane.submit(new Command.EndSession("nobody"), _ -> submitContinuously(lane, store));
      lane.flush();
    }
  }

  @Test
  void a_session_that_a_removed_node_claims_at_the_last_moment_is_released(@TempDir Path data)
      throws IOException, InterruptedException {
    var clock = new ManualClock();
    var local = new NodeState(new HeapTables(), clock);
    var address = InetSocketAddress.createUnresolved("::1", 1);
    var settings =
        new ClusterSettings(
            "n1",
            address,
            address,
            Roster.ofFounders(Map.of("n1", address)),
            null,
            null,
            data,
            Duration.ZERO,
            0,
            null);
    var reader = new AtomicReference<ReplicatedLog.Replica>();
    var order =
        new ReplicatedOrder(
            "n1",
            new EntryApplier(local, ReplicatedLog.Position.NONE, null, -1),
            new Requests(),
            replica -> {
              reader.set(replica);
              return new ShortLog(replica);
            },
            null,
            null,
            new KnownMembers(settings, null, _ -> {}, _ -> {}),
            0);
    assertThat(order.join()).isTrue();
    clock.advance(Duration.ofSeconds(1));
    order.step(false); // the periodic check for removed nodes runs now, and finds none yet

    ByteWriter late =
        LogEntry.begin(2, new Command.BeginBatch("n3", 7, 1), 1, 1, ReplicaCheck.Report.NONE);
    CommandCodec.write(late, new Command.Claim("c", "n3", 7, true, false, 0, 10, null));
    CommandCodec.write(late, new Command.NodeGone("n3"));
    Objects.requireNonNull(reader.get()).apply(new ReplicatedLog.Position(0, 2), late.copy());
    order.step(false);
    assertThat(local.state.ownerOf("c")).isEqualTo("n3");
    clock.advance(Duration.ofSeconds(1));

    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !order.step(false) && !local.state.hasSession("c"));
    order.close();
  }

  /// Each run of a node is identified by an incarnation number. The number has a random part, so a
  /// restarted node can get a lower number than in its previous run. The node learns the previous
  /// number only from the log.
  @Test
  void a_restarted_node_frees_exclusive_filters_even_if_its_last_incarnation_was_higher()
      throws InterruptedException {
    long last = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1);
    ByteWriter first =
        LogEntry.begin(2, new Command.BeginBatch("n1", last, 1), 1, 1, ReplicaCheck.Report.NONE);
    CommandCodec.write(first, new Command.Claim("old", "n1", last, true, false, 0, 10, null));
    CommandCodec.write(first, new Command.TakeExclusive("old", "n1", last, "t"));
    var local = new NodeState(new HeapTables(), Clock.SYSTEM);
    var order =
        new ReplicatedOrder(
            "n1",
            new EntryApplier(local, ReplicatedLog.Position.NONE, null, -1),
            new Requests(),
            replica -> ShortLog.open(first.copy(), replica),
            null,
            null,
            null,
            0);

    assertThat(order.join()).isTrue();

    assertThat(local.state.ownedBefore("n1", Long.MAX_VALUE)).isEmpty();
    var take = new Command.TakeExclusive("new", "n1", order.incarnation(), "t");
    assertThat(local.state.apply(take, 2)).isEqualTo(Outcome.DONE);
    order.close();
  }

  @Test
  void a_node_without_a_quorum_names_the_voters_that_are_down() {
    assertThat(viewWithoutLeader(TestPresence.healthy("n3")).missing())
        .isEqualTo(
            "a majority of n1, n2, n3, n4; start the nodes that are down (n2, n4), or repair the"
                + " network between them");
  }

  @Test
  void a_node_that_has_stepped_aside_knows_how_far_it_is_behind() {
    ClusterView view =
        viewWithoutLeader(
            TestPresence.of("n2").applied(70).build(),
            TestPresence.of("n3").applied(50).build(),
            TestPresence.of("n4").applied(60).build());

    assertThat(view.committed() - view.applied()).isEqualTo(40);
  }

  /// Returns the cluster view of n1, one of four voters, whose log ends at entry 10.
  private static ClusterView viewWithoutLeader(Presence... others) {
    Map<String, Presence> present =
        Stream.of(others).collect(Collectors.toMap(Presence::node, other -> other));
    PeerView peers = fake(PeerView.class, method -> method.equals("present") ? present : Map.of());
    ReplicatedLog log =
        fake(
            ReplicatedLog.class,
            method ->
                switch (method) {
                  case "status" ->
                      new ReplicatedLog.Status(null, 1, Set.of("n1", "n2", "n3", "n4"), 10, 10);
                  case "silent" -> Set.of();
                  case "diskWait" -> Duration.ZERO;
                  default -> null;
                });
    var local = new NodeState(new HeapTables(), new ManualClock());
    var entries = new EntryApplier(local, ReplicatedLog.Position.NONE, null, -1);
    var order = new ReplicatedOrder("n1", entries, new Requests(), _ -> log, null, peers, null, 0);
    ClusterView view = order.cluster();
    order.close();
    return view;
  }
}
