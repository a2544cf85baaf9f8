package io.relais.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.peer.Roster;
import io.relais.cluster.startup.MembershipFiles;
import io.relais.cluster.state.NodeState;
import io.relais.runtime.Clock;
import io.relais.storage.State;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownMembersTest {
  private static final InetSocketAddress OWN = InetSocketAddress.createUnresolved("::1", 1);
  private static final InetSocketAddress OTHER = InetSocketAddress.createUnresolved("b.test", 2);
  private static final Roster FIRST = Roster.ofFounders(Map.of("a", OWN, "b", OTHER));

  @TempDir Path data;

  private KnownMembers start() throws IOException {
    var settings =
        new ClusterSettings("a", OWN, OWN, FIRST, null, null, data, Duration.ZERO, 0, null);
    return new KnownMembers(
        settings,
        new MembershipFiles(data).read(),
        new MembershipFiles(data),
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private KnownMembers ofNewCluster() throws IOException {
    KnownMembers members = start();
    members.set(new Membership(Membership.Phase.MEMBER, UUID.randomUUID(), "a", FIRST, "raft"));
    return members;
  }

  @Test
  void the_newest_roster_wins_over_older_ones_and_over_the_configuration() throws IOException {
    KnownMembers members = ofNewCluster();
    Roster newest = FIRST.without("b").with("c", OTHER, false);

    members.learn(newest);
    members.learn(FIRST.without("b"));

    assertThat(start().roster()).isEqualTo(newest);
  }

  @Test
  void a_node_is_removed_even_if_its_name_was_added_again() throws IOException {
    ofNewCluster().learn(FIRST.without("a").with("a", OWN, true));

    assertThatThrownBy(this::start).isInstanceOf(NodeRemovedException.class);
  }

  @Test
  void rosters_in_the_backup_of_another_cluster_do_not_count() throws IOException {
    State state = new NodeState(new HeapTables(), Clock.SYSTEM).state;
    KnownMembers before = ofNewCluster();
    state.apply(before.change(FIRST.without("b")), 1);
    KnownMembers restored = ofNewCluster();

    before.learn(state.documents());
    restored.learn(state.documents());

    assertThat(before.roster().names()).containsExactly("a");
    assertThat(restored.roster()).isEqualTo(FIRST);
  }
}
