package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.broker.control.TimeIds;
import io.relais.cluster.health.NodeProblem;
import io.relais.cluster.ordering.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterWatchTest implements Alarms.Listener {
  private final List<String> events = new ArrayList<>();
  private final List<String> messages = new ArrayList<>();
  private final ClusterWatch watch =
      new ClusterWatch(new Alarms("n1", () -> 0, new TimeIds("%019d", ""), this), "n1");
  private final Map<String, String> nodes = new HashMap<>(Map.of("n1", "a:1", "n2", "b:1"));

  @Override
  public void raised(Alarm alarm) {
    events.add("+" + alarm.name());
    messages.add(alarm.message());
  }

  @Override
  public void cleared(Alarm alarm) {
    events.add("-" + alarm.name());
  }

  private List<NodeProblem> problems = List.of();

  private void runChecks(
      int seconds, @Nullable String leader, Set<String> silent, Set<String> slow) {
    for (int i = 0; i < seconds; i++) {
      watch.checkNodes(
          new ClusterView(
              leader,
              nodes.keySet(),
              silent,
              nodes,
              0,
              0,
              null,
              slow,
              Set.of(),
              null,
              false,
              Duration.ZERO),
          problems,
          Set.of(),
          false);
    }
  }

  @Test
  void an_election_raises_no_alarm_but_five_seconds_without_a_leader_do() {
    runChecks(4, null, Set.of(), Set.of());
    runChecks(1, "n2", Set.of(), Set.of());
    assertThat(events).isEmpty();
    runChecks(5, null, Set.of(), Set.of());
    runChecks(3, "n1", Set.of(), Set.of());
    assertThat(events).containsExactly("+no-quorum", "-no-quorum");
  }

  @Test
  void the_node_gone_alarm_lasts_as_long_as_the_node_is_silent() {
    runChecks(9, "n1", Set.of("n2"), Set.of());
    runChecks(1, "n1", Set.of(), Set.of());
    assertThat(events).containsExactly("+node-gone", "-node-gone");
  }

  @Test
  void a_slow_node_alarm_survives_a_brief_recovery_but_not_the_removal_of_the_node() {
    runChecks(1, "n1", Set.of(), Set.of("n2"));
    runChecks(5, "n1", Set.of(), Set.of());
    assertThat(events).containsExactly("+node-slow");
    nodes.remove("n2");
    runChecks(1, "n1", Set.of(), Set.of());
    assertThat(events).endsWith("-node-slow");
  }

  @Test
  void a_node_that_has_stepped_aside_is_neither_gone_nor_without_a_quorum() {
    problems = List.of(new NodeProblem(NodeProblem.Kind.STEPPED_ASIDE, "n1", "its disk is full"));
    runChecks(20, null, Set.of("n1"), Set.of());
    assertThat(events).containsExactly("+node-stepped-aside");
  }

  @Test
  void damage_to_the_local_store_raises_a_single_alarm() {
    problems = List.of(new NodeProblem(NodeProblem.Kind.DAMAGED, "n1", "it is damaged"));
    watch.checkStores("9.sst", problems, view(nodes.keySet()));
    watch.checkStores(null, List.of(), view(nodes.keySet()));
    assertThat(events).containsExactly("+store-damaged", "-store-damaged");
  }

  @Test
  void the_alarm_promises_a_repair_only_if_the_other_voters_are_a_majority() {
    nodes.put("n3", "c:1");

    watch.checkStores("9.sst", List.of(), view(Set.of("n1", "n2")));
    watch.checkStores(null, List.of(), view(nodes.keySet()));
    watch.checkStores("9.sst", List.of(), view(nodes.keySet()));

    assertThat(messages.getFirst()).contains("relais cluster recover");
    assertThat(messages.getLast()).contains("copies their data");
  }

  private ClusterView view(Set<String> voters) {
    return new ClusterView(
        "n1", voters, Set.of(), nodes, 0, 0, null, Set.of(), Set.of(), null, false, Duration.ZERO);
  }

  @Test
  void a_changed_limit_has_three_seconds_to_reach_all_nodes() {
    for (int i = 0; i < 4; i++) {
      assertThat(events).isEmpty();
      watch.checkConfiguration(null, "limits.sessions differs");
    }
    assertThat(events).containsExactly("+configuration-differs");
  }
}
