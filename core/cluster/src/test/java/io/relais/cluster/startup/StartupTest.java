package io.relais.cluster.startup;

import static io.relais.cluster.Fakes.fake;
import static io.relais.cluster.TestPresence.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.TestPresence;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.peer.AddressClaims;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.startup.Startup.Step;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartupTest {
  private final ManualClock clock = new ManualClock();
  private final Presence localPresence = healthy("n1");
  private final Map<String, Presence> present = new HashMap<>();
  private final List<String> events = new ArrayList<>();
  private final CompletableFuture<Boolean> leaderResponse = new CompletableFuture<>();
  private Roster roster = localPresence.roster();
  private Set<String> nonVotersInLog = Set.of();
  private boolean hasCaughtUp;
  private boolean hasLogClosed;

  private Startup startup(Phase phase) throws IOException {
    return startup(
        phase, phase == Phase.DIFFERING ? Verdict.Kind.WITNESS : Verdict.Kind.INTACT, false);
  }

  private Startup startup(Phase phase, Verdict.Kind kind, boolean isReadError) throws IOException {
    InetSocketAddress address = TestPresence.address("n1");
    var settings =
        new ClusterSettings(
            "n1",
            address,
            address,
            localPresence.roster(),
            null,
            null,
            Path.of("data"),
            Duration.ZERO,
            0,
            null);
    var membership = new Membership(phase, TestPresence.CLUSTER, "n1", roster, Presence.OWN_LOG);
    var claims = new AddressClaims(_ -> localPresence, clock);
    PeerView peers =
        fake(
            PeerView.class,
            method ->
                switch (method) {
                  case "present", "presentNow" -> present;
                  case "incompatible" -> Map.of();
                  case "claims" -> claims;
                  default -> throw new AssertionError(method);
                });
    ReplicatedLog leaderlessLog =
        fake(
            ReplicatedLog.class,
            method ->
                switch (method) {
                  case "status" -> new ReplicatedLog.Status(null, 1, Set.of("n2", "n3"), 0, 0);
                  case "nonVoters" -> nonVotersInLog;
                  case "hasClosed" -> hasLogClosed;
                  default -> null;
                });
    Startup.Node node =
        fake(
            Startup.Node.class,
            method ->
                switch (method) {
                  case "presence" -> localPresence;
                  case "catchUp" -> hasCaughtUp;
                  case "mustReopen" -> hasLogClosed;
                  case "close" -> {
                    hasLogClosed = false;
                    yield record(method, null);
                  }
                  case "requireNoOtherCluster", "findCluster" -> null;
                  case "requestFromLeader" -> record(method, leaderResponse);
                  case "openLog", "openLogAsWitness" -> record(method, leaderlessLog);
                  default -> record(method, null);
                });
    var members = new KnownMembers(settings, membership, _ -> {}, _ -> {});
    var verdict = new AtomicReference<>(new Verdict(kind, membership, 0, "", isReadError));
    return new Startup(settings, members, verdict, peers, node, clock);
  }

  private @Nullable Object record(String event, @Nullable Object result) {
    events.add(event);
    return result;
  }

  private static void run(Startup startup) throws IOException, InterruptedException {
    for (int i = 0; i < 10; i++) {
      var _ = startup.step();
    }
  }

  @Test
  void a_member_opens_nothing_until_it_has_met_a_majority() throws Exception {
    Startup startup = startup(Phase.MEMBER);
    run(startup);
    assertThat(events).isEmpty();

    present.put("n2", healthy("n2"));
    run(startup);

    assertThat(events).containsExactly("openData", "openLog");
    assertThat(startup.currentStep()).isEqualTo(Step.CATCH_UP);
  }

  @Test
  void only_the_time_with_an_open_log_counts_as_time_without_a_leader() throws Exception {
    Startup startup = startup(Phase.MEMBER);
    run(startup);
    clock.advance(Duration.ofMinutes(1));
    present.put("n2", healthy("n2"));
    run(startup);
    assertThat(events).doesNotContain("requestFromLeader");

    clock.advance(Duration.ofSeconds(10));
    run(startup);

    assertThat(events).contains("requestFromLeader");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_joining_node_reopens_a_log_that_has_closed_itself(boolean isCaughtUp) throws Exception {
    present.put("n2", healthy("n2"));
    hasCaughtUp = isCaughtUp;
    Startup startup = startup(Phase.COPYING);
    run(startup);
    assertThat(startup.currentStep()).isEqualTo(isCaughtUp ? Step.AWAIT_VOTE : Step.CATCH_UP);
    events.clear();

    hasLogClosed = true;
    run(startup);

    assertThat(events).containsExactly("close", "openData", "openLog");
  }

  @Test
  void a_joining_non_voter_reopens_its_log_once_the_log_lists_it() throws Exception {
    roster = roster.with("n1", TestPresence.address("n1"), false);
    present.put("n2", healthy("n2"));
    present.put("n3", healthy("n3"));
    hasCaughtUp = true;
    leaderResponse.complete(true);
    Startup startup = startup(Phase.COPYING);
    run(startup);
    assertThat(events).contains("openLog").doesNotContain("close", "onReady");
    events.clear();

    nonVotersInLog = Set.of("n1");
    run(startup);

    assertThat(events).containsExactly("close", "openData", "openLog", "onReady");
  }

  @Test
  void a_node_with_a_damaged_log_never_opens_it() throws Exception {
    present.put("n2", healthy("n2"));

    run(startup(Phase.MEMBER, Verdict.Kind.DAMAGED_LOG, false));

    assertThat(events).containsExactly("requestFromLeader");
  }

  @Test
  void unreadable_files_are_inspected_again_while_no_node_can_repair_them() throws Exception {
    present.put("n2", TestPresence.of("n2").damaged().build());
    Startup startup = startup(Phase.MEMBER, Verdict.Kind.WITNESS, true);
    run(startup);

    clock.advance(Duration.ofSeconds(15));

    assertThatThrownBy(startup::step).isInstanceOf(StartAgainException.class);
    assertThat(events).doesNotContain("setDataAside");
  }

  @Test
  void an_unreadable_log_is_inspected_again_although_a_healthy_node_refuses_the_repair()
      throws Exception {
    present.put("n2", healthy("n2"));
    Startup startup = startup(Phase.MEMBER, Verdict.Kind.DAMAGED_LOG, true);
    run(startup);

    clock.advance(Duration.ofSeconds(15));

    assertThatThrownBy(startup::step).isInstanceOf(StartAgainException.class);
  }

  @Test
  void a_damaged_node_keeps_its_data_and_its_vote_until_the_leader_revokes_the_vote()
      throws Exception {
    present.put("n2", healthy("n2"));
    Startup startup = startup(Phase.DIFFERING);
    run(startup);
    assertThat(events).containsExactly("openLogAsWitness", "requestFromLeader");

    leaderResponse.complete(true);
    run(startup);

    assertThat(events).endsWith("close", "setDataAside");
    assertThat(startup.currentStep()).isEqualTo(Step.SEARCH);
  }
}
