package io.relais.cluster.startup;

import static io.relais.cluster.StoreCluster.ALL;
import static io.relais.cluster.StoreCluster.ENGINES;
import static io.relais.cluster.StoreCluster.polling;
import static io.relais.cluster.startup.SampleDirectories.DOCUMENTS;
import static io.relais.cluster.startup.SampleDirectories.find;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.StoreCluster;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.startup.Verdict.Kind;
import io.relais.cluster.state.EntryApplier;
import io.relais.runtime.Clock;
import io.relais.runtime.FileFault;
import io.relais.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Damages the data of node n2 so that the startup check reaches each kind of [Verdict], and starts
/// n2 in a real cluster. Only n1 and n2 have all acknowledged data, because n3 missed the last
/// writes.
@Tag("modules")
@Execution(ExecutionMode.CONCURRENT)
class DamagedStartTest {
  private static final Duration SEVERAL_ELECTIONS = Duration.ofSeconds(4);

  private static SampleDirectories samples;
  private StoreCluster cluster;

  @BeforeAll
  static void createSamples(@TempDir Path home) throws IOException {
    samples = SampleDirectories.create(home);
  }

  @BeforeEach
  void copySamples(@TempDir Path home) throws IOException {
    cluster = new StoreCluster(FileFault.copy(samples.current(), home.resolve("copy")));
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.failures).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void a_damaged_node_starts_with_healthy_peers_and_an_outdated_member_list(Kind verdict)
      throws IOException {
    damage("n2", verdict);
    cluster.start("n1", "n3");

    cluster.launch("n2", "n2");

    assertRecovered(verdict);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("release")
  void a_damaged_node_starts_with_a_lagging_peer_while_the_other_peer_is_offline(Kind verdict)
      throws IOException {
    damage("n2", verdict);

    cluster.launch("n2", ALL);
    cluster.launch("n3", ALL);
    if (verdict == Kind.DAMAGED_LOG || verdict == Kind.UNUSABLE) {
      assertNotReady("n2", "n3");
    } else {
      assertHaveAllData("n3");
    }
    cluster.launch("n1", ALL);

    assertRecovered(verdict);
  }

  @Test
  void a_witness_and_a_node_with_a_damaged_log_are_both_repaired() throws IOException {
    damage("n2", Kind.WITNESS);
    damage("n3", Kind.DAMAGED_LOG);

    cluster.start(ALL);

    assertHaveAllData(ALL);
  }

  @Test
  void a_leader_stops_if_it_cannot_read_the_entries_that_a_follower_needs() throws IOException {
    // each run adds a segment file, so two runs push the one that n3 needs out of Ratis's cache
    for (int run = 0; run < 2; run++) {
      cluster.start("n1", "n2");
      cluster.stop("n1", "n2");
    }
    cluster.start("n1", "n2");
    String leader = requireNonNull(requireNonNull(cluster.logs.get("n1")).leader());
    for (Path segment : find(cluster.data(leader), "log/.*/log_[0-9-]*")) {
      byte[] entries = Files.readAllBytes(segment);
      // Damage the last entry of each closed segment file. n3 needs only the end of one uncached
      // file, so the leader would not read any earlier damage.
      entries[entries.length - 1] ^= 1;
      Files.write(segment, entries);
    }

    cluster.launch("n3", ALL);

    polling().until(() -> cluster.failures.containsKey(leader));
    assertThat(cluster.failures.remove(leader)).hasMessageContaining("is corrupt or missing");
    cluster.stop(leader);
    cluster.launch(leader, ALL);
    assertHaveAllData(ALL);
  }

  /// To repair itself, a node moves its `state`, `checkpoints` and `log` folders aside, one after
  /// the other. The test simulates a crash after `moved` of them.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void a_crash_during_a_repair_never_makes_the_node_create_a_cluster(int moved) throws IOException {
    Path data = cluster.data("n2");
    var files = new MembershipFiles(data);
    files.write(requireNonNull(files.read()).in(Membership.Phase.JOINING));
    Path aside = Files.createDirectory(data.resolve(DataDirectory.BEFORE_REPAIR));
    for (String folder : Stream.of("state", "checkpoints", "log").limit(moved).toList()) {
      Files.move(data.resolve(folder), aside.resolve(folder));
    }

    cluster.launch("n2", "n2");
    assertNotReady("n2");
    cluster.start("n1", "n3");

    assertHaveAllData(ALL);
    assertThat(aside).doesNotExist();
  }

  @Test
  void nodes_that_wait_for_a_repair_join_a_recovered_cluster() throws IOException {
    damage("n2", Kind.DAMAGED_LOG);
    damage("n3", Kind.WITNESS);
    cluster.launch("n2", ALL);
    cluster.launch("n3", ALL);
    assertNotReady("n2", "n3");

    Recovery.run(cluster.data("n1"), null, Set.of(), ENGINES);
    cluster.launch("n1", ALL);

    assertHaveAllData(ALL);
    assertThat(find(cluster.data("n2"), "cluster-.*/state/CURRENT")).hasSize(1);
  }

  @Test
  void nodes_that_wait_for_a_repair_join_a_restored_node() throws IOException {
    damage("n1", Kind.DAMAGED_LOG);
    damage("n3", Kind.DAMAGED_LOG);
    FileFault.copy(cluster.data("single"), cluster.data("n2"));
    // An earlier start was interrupted just before it stored the new cluster's ID.
    new NodeFiles(cluster.data("n2"), ENGINES).makeFirstCheckpoint(new Position(0, 0));

    cluster.start(ALL);

    assertHaveAllData(ALL);
  }

  @Test
  void a_witness_keeps_its_log_if_a_backup_is_restored_while_a_member_is_silent()
      throws IOException {
    damage("n2", Kind.WITNESS);
    FileFault.copy(cluster.data("single"), cluster.data("n1"));
    cluster.launch("n1", ALL);
    cluster.launch("n2", ALL);
    assertNotReady("n1", "n2");

    cluster.launch("n3", ALL);

    assertHaveAllData("n3");
  }

  @Test
  void an_idle_node_stops_if_its_log_closes() {
    cluster.start(ALL);

    closeLog("n3");

    polling().until(() -> cluster.failures.containsKey("n3"));
    assertThat(cluster.failures.remove("n3")).hasMessageContaining("log has closed");
  }

  @Test
  void a_witness_stops_if_its_log_closes() throws IOException {
    damage("n2", Kind.WITNESS);
    damage("n3", Kind.DAMAGED_LOG);
    cluster.launch("n2", ALL);
    cluster.launch("n3", ALL);

    closeLog("n2");

    polling().until(cluster.startOf("n2")::isDone);
    assertThat(cluster.startOf("n2").exceptionNow()).hasMessageContaining("log has closed");
  }

  /// Closes a node's log, as Ratis does after an error.
  private void closeLog(String name) {
    polling().until(() -> cluster.logs.containsKey(name));
    assertThat(cluster.logs.get(name))
        .extracting("division", InstanceOfAssertFactories.type(RaftServer.Division.class))
        .actual()
        .close();
  }

  private void damage(String name, Kind verdict) throws IOException {
    switch (verdict) {
      case INTACT -> apply(FileFault.MISSING, name, "log/cluster|log/tables|log/.*/synced");
      case REBUILD -> apply(FileFault.CUT_AT_RECORD, name, "state/MANIFEST.*");
      case WITNESS -> apply(FileFault.MISSING, name, ".*[.]sst");
      case DAMAGED_LOG -> {
        // Simulate an earlier start, which created a checkpoint at the last entry.
        Membership membership = requireNonNull(new MembershipFiles(cluster.data(name)).read());
        try (EntryApplier entries =
            new NodeFiles(cluster.data(name), ENGINES).open(membership, Clock.SYSTEM)) {
          entries.nodeState.state.close();
        }
        apply(FileFault.MISSING, name, "log/.*/log_inprogress_.*");
      }
      case UNUSABLE -> apply(FileFault.EMPTY, name, "membership|log/cluster");
    }
    assertThat(DataInspection.inspect(cluster.data(name), ENGINES, false).kind())
        .isEqualTo(verdict);
  }

  private void apply(FileFault fault, String name, String pattern) throws IOException {
    for (Path file : find(cluster.data(name), pattern)) {
      fault.apply(file, file);
    }
  }

  private void assertNotReady(String... names) {
    polling()
        .during(SEVERAL_ELECTIONS)
        .until(
            () ->
                Stream.of(names)
                    .noneMatch(name -> cluster.startOf(name).state() == Future.State.SUCCESS));
  }

  private void assertHaveAllData(String... names) {
    for (String name : names) {
      assertThat(StoreCluster.count(cluster.store(name))).as(name).isEqualTo(DOCUMENTS);
    }
  }

  private void assertRecovered(Kind verdict) {
    assertHaveAllData("n1", "n3");
    if (verdict == Kind.UNUSABLE) {
      polling().until(cluster.startOf("n2")::isDone);
      assertThat(cluster.startOf("n2").exceptionNow())
          .hasMessageContaining("move the data directory away");
    } else {
      assertHaveAllData("n2");
      StoreCluster.write(cluster.store("n2"), 1);
      polling().until(() -> StoreCluster.count(cluster.store("n1")) == DOCUMENTS + 1);
    }
  }
}
