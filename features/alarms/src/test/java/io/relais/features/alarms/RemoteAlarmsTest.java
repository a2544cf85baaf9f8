package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.api.AlarmSeverity;
import io.relais.cluster.health.NodeProblem;
import io.relais.features.alarms.RemoteAlarms.Active;
import io.relais.rest.NodeAnswers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteAlarmsTest {
  private final List<Alarm> stored =
      new ArrayList<>(List.of(alarm("n2", "cpu-high"), alarm("n3", "sync-slow")));
  private final TreeMap<String, Active> live = new TreeMap<>();
  private final List<String> queried = new ArrayList<>();
  private final RemoteAlarms remote = new RemoteAlarms("n1", () -> stored, this::request);

  @Test
  void a_healthy_cluster_needs_no_requests() {
    refresh();

    assertThat(remote.active()).isEqualTo(stored);
    assertThat(queried).isEmpty();
  }

  @Test
  void the_alarms_of_a_node_that_has_stepped_aside_replace_its_stored_alarms() {
    live.put("n3", new Active(List.of(alarm("n3", "disk-nearly-full"))));

    refresh("n3");

    assertThat(remote.active())
        .extracting(Alarm::name)
        .containsExactly("cpu-high", "disk-nearly-full");
    assertThat(queried).containsExactly("n3");
    assertThat(remote.missing()).isEmpty();
  }

  @Test
  void a_node_that_has_stepped_aside_queries_all_others_and_names_those_without_a_response() {
    live.put("n2", new Active(List.of()));

    refresh("n1");

    assertThat(remote.active()).extracting(Alarm::name).containsExactly("sync-slow");
    assertThat(remote.missing()).containsExactly("n3");
  }

  @Test
  void a_node_that_has_returned_is_queried_until_its_alarms_are_stored() {
    Alarm full = alarm("n3", "disk-nearly-full");
    live.put("n3", new Active(List.of(full)));
    refresh("n3");

    refresh();
    assertThat(remote.active()).contains(full);
    stored.set(1, full);
    queried.clear();
    refresh();

    assertThat(remote.active()).isEqualTo(stored);
    assertThat(queried).isEmpty();
  }

  @Test
  void a_problem_that_a_new_leader_has_found_again_is_listed_once() {
    Alarm ofLeader = ofSink("n1", "a");
    Alarm ofFollower = ofSink("n2", "a");
    Alarm notFoundAgain = ofSink("n3", "b");
    List<Alarm> all = List.of(ofLeader, ofFollower, ofSink("n3", "a"), notFoundAgain);

    assertThat(RemoteAlarms.withoutSuperseded(all, node -> !node.equals("n3")))
        .containsExactly(ofLeader, ofFollower, notFoundAgain);
  }

  private static Alarm ofSink(String node, String sink) {
    return new Alarm(
        node + sink,
        "sink-down",
        sink,
        null,
        AlarmSeverity.WARNING,
        "",
        0,
        1,
        Instant.EPOCH,
        null,
        node);
  }

  private void refresh(String... aside) {
    remote.refresh(
        Stream.of(aside)
            .map(node -> new NodeProblem(NodeProblem.Kind.STEPPED_ASIDE, node, "its disk is full"))
            .toList(),
        Set.of("n2", "n3"));
  }

  private NodeAnswers<Active> request(Set<String> nodes) {
    queried.addAll(nodes);
    var responses = new TreeMap<>(live);
    responses.keySet().retainAll(nodes);
    List<String> missing = nodes.stream().filter(node -> !live.containsKey(node)).toList();
    return new NodeAnswers<>(responses, new TreeMap<>(), missing.isEmpty() ? null : missing);
  }

  private static Alarm alarm(String node, String name) {
    return new Alarm(
        node + name, name, null, null, AlarmSeverity.WARNING, "", 0, 1, Instant.EPOCH, null, node);
  }
}
