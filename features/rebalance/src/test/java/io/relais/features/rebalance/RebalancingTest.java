package io.relais.features.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Rebalance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RebalancingTest implements Rebalancing.Cluster {
  private record Reconnect(int second, String clientId, String node) {}

  private final List<String> nodes = new ArrayList<>(List.of("n0", "n1", "n2"));
  private final Map<String, String> nodeByClient = new LinkedHashMap<>();
  private final List<Reconnect> pendingReconnects = new ArrayList<>();
  private final Rebalancing rebalancing = new Rebalancing(this, 100);
  private int second;

  /// Chooses the node to which a moved client reconnects, given its previous node and the node that
  /// it was referred to.
  private BinaryOperator<String> choice = (_, referredNode) -> referredNode;

  private Predicate<String> reconnects = _ -> true;
  private UnaryOperator<String> nextClientId = same -> same;
  private int reconnectSeconds = 1;
  private boolean arePersistent = true;

  @BeforeEach
  void connectClients() {
    connect("n0", 450);
    connect("n1", 450);
  }

  @Test
  void clients_that_follow_the_server_reference_move_only_once() {
    assertThat(run()).isEqualTo(new Rebalance(false, 300, null, null));
    assertThat(loads()).extracting(Rebalancing.Load::clients).containsOnly(300);
  }

  @Test
  void behind_a_round_robin_load_balancer_rebalancing_takes_more_rounds() {
    var turn = new AtomicInteger();
    choice = (_, _) -> "n" + turn.getAndIncrement() % 3;

    assertThat(run().problem()).isNull();
    assertThat(loads()).allMatch(load -> load.clients() >= 285);
    assertThat(turn).hasValueLessThan(900);
  }

  @Test
  void rebalancing_stops_after_one_round_if_clients_return_to_their_old_node() {
    choice = (from, _) -> from;

    assertThat(run().problem()).contains("load balancer");
    assertThat(rebalancing.status().sent()).isEqualTo(300);
    assertThat(rebalancing.status().lost()).isNull();
  }

  @Test
  void rebalancing_stops_after_three_clients_if_they_do_not_reconnect() {
    reconnects = _ -> false;

    Rebalance result = run();

    assertThat(result.sent()).isEqualTo(3);
    assertThat(result.lost()).isEqualTo(3);
    assertThat(result.problem())
        .startsWith("3 of 3 moved clients have not reconnected (n0-0, n0-1, n0-2)");
    assertThat(second).isEqualTo(31);
  }

  @Test
  void a_lost_client_is_reported_even_if_the_nodes_end_up_balanced() {
    reconnects = clientId -> !clientId.equals("n1-149");

    Rebalance result = run();

    assertThat(result.sent()).isEqualTo(300);
    assertThat(result.lost()).isEqualTo(1);
    assertThat(result.problem()).contains("n1-149");
  }

  @Test
  void no_more_clients_are_moved_while_one_is_late() {
    connect("n0", 9_000);
    reconnects = clientId -> !clientId.equals("n0-3");

    Rebalance result = run();

    assertThat(result.lost()).isEqualTo(1);
    assertThat(result.sent()).isEqualTo(3 + 10 * 100);
  }

  @Test
  void clients_that_reconnect_slowly_are_awaited() {
    reconnectSeconds = 25;

    assertThat(run()).isEqualTo(new Rebalance(false, 300, null, null));
  }

  @Test
  void clients_without_a_persistent_session_may_return_with_another_id() {
    arePersistent = false;
    nextClientId = before -> before + "-again";

    assertThat(run()).isEqualTo(new Rebalance(false, 300, null, null));
  }

  @Test
  void lost_clients_without_a_persistent_session_are_detected_too() {
    arePersistent = false;
    reconnects = _ -> false;

    assertThat(run().lost()).isEqualTo(3);
  }

  @Test
  void new_clients_do_not_hide_the_loss_of_persistent_sessions() {
    reconnects = _ -> false;
    step();
    connect("n2", 10);

    assertThat(run().lost()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 7})
  void a_stream_of_new_clients_does_not_hide_the_loss_of_clean_sessions(int secondsBetween) {
    arePersistent = false;
    reconnects = _ -> false;
    for (int i = 1; i <= 100; i++) {
      pendingReconnects.add(new Reconnect(i * secondsBetween, "new-" + i, "n2"));
    }

    assertThat(run().lost()).isEqualTo(3);
  }

  @Test
  void clients_with_assigned_ids_can_be_moved_while_new_clients_arrive() {
    arePersistent = false;
    nodeByClient.clear();
    for (int i = 0; i < 90; i++) {
      nodeByClient.put("relais-%022d".formatted(i), "n0");
    }
    nextClientId = before -> before.replace("relais-0", "relais-1");
    for (int i = 1; i <= 100; i++) {
      pendingReconnects.add(new Reconnect(i, "new-" + i, "n" + i % 3));
    }

    assertThat(run().problem()).isNull();
  }

  @Test
  void clients_that_disconnect_on_their_own_do_not_stop_rebalancing() {
    step();
    nodeByClient.remove("n1-449");

    assertThat(run().problem()).isNull();
  }

  @Test
  void nobody_is_sent_to_a_node_that_is_gone() {
    choice = (_, _) -> "n1";
    step();
    nodes.remove("n2");

    assertThat(run()).isEqualTo(new Rebalance(false, 3, "the node n2 is no longer ready", null));
  }

  @Test
  void nearly_balanced_nodes_are_left_alone() {
    connect("n2", 430);

    assertThat(run()).isEqualTo(new Rebalance(false, 0, null, null));
  }

  private void connect(String node, int count) {
    int first = Collections.frequency(nodeByClient.values(), node);
    for (int i = first; i < first + count; i++) {
      nodeByClient.put(node + "-" + i, node);
    }
  }

  private Rebalance run() {
    while (rebalancing.status().running()) {
      assertThat(second).as("seconds until it ends").isLessThan(1_000);
      step();
    }
    return rebalancing.status();
  }

  private void step() {
    int before = rebalancing.status().sent();
    assertThat(rebalancing.step(Duration.ofSeconds(second).toNanos()))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    assertThat(rebalancing.status().sent() - before).isLessThanOrEqualTo(100);
    second++;
    pendingReconnects.stream()
        .filter(due -> due.second == second)
        .forEach(due -> nodeByClient.put(due.clientId, due.node));
  }

  @Override
  public List<Rebalancing.Load> loads() {
    return nodes.stream()
        .map(
            node ->
                new Rebalancing.Load(
                    node, node, Collections.frequency(nodeByClient.values(), node)))
        .toList();
  }

  @Override
  public List<String> send(String from, String address, int count) {
    List<String> moved =
        nodeByClient.keySet().stream()
            .filter(clientId -> from.equals(nodeByClient.get(clientId)))
            .limit(count)
            .toList();
    for (String clientId : moved) {
      nodeByClient.remove(clientId);
      if (reconnects.test(clientId)) {
        pendingReconnects.add(
            new Reconnect(
                second + reconnectSeconds,
                nextClientId.apply(clientId),
                choice.apply(from, address)));
      }
    }
    return moved;
  }

  @Override
  public boolean isConnected(String clientId) {
    return nodeByClient.containsKey(clientId);
  }

  @Override
  public boolean isPersistent(String clientId) {
    return arePersistent;
  }
}
