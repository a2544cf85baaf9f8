package io.relais.systemtests.destinations;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The cluster under test, and the client that publishes to it. On a busy machine, the nodes can
/// elect a leader at any time, so every method looks for the current leader.
///
/// Owner: the test's thread.
final class Nodes {
  private static final String[] ALL = {"n1", "n2", "n3"};
  private static final int WINDOW = 20;

  /// One node's uninterrupted time as the leader.
  ///
  /// @param election the line of its log, which changes even if the same node is elected again
  record Term(String leader, String election) {}

  private final ProcessCluster cluster;
  private final List<String> settings;
  private final Map<Integer, Device> acknowledged = new HashMap<>();
  private final List<Device> published = new ArrayList<>(); // by number
  private @Nullable Term term;
  private @Nullable MqttSocket client;

  Nodes(ProcessCluster cluster, List<String> settings) {
    this.cluster = cluster;
    this.settings = Stream.concat(settings.stream(), Stream.of(cluster.members(ALL))).toList();
    cluster.start(this.settings, ALL);
  }

  /// Returns the current term. Its leader has applied all acknowledged messages, because it has
  /// stored the session of the client after them.
  Term term() {
    Term current =
        await()
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .atMost(TIMEOUT)
            .until(this::findTerm, Optional::isPresent)
            .orElseThrow();
    if (!current.equals(term)) {
      client =
          cluster.connect(
              current.leader(), "publisher-" + published.size(), Connecting::persistent);
      term = current;
    }
    return current;
  }

  private Optional<Term> findTerm() {
    for (String name : ALL) {
      for (JsonNode node : cluster.api(name).get("/api/v1/nodes").is(200).get("items")) {
        if (node.get("id").asString().equals(name)
            && node.get("role").asString().equals("leader")) {
          return Optional.of(new Term(name, lastElection(name)));
        }
      }
    }
    return Optional.empty();
  }

  private String lastElection(String name) {
    return cluster
        .node(name)
        .output()
        .lines()
        .filter(line -> line.contains("leads the cluster"))
        .reduce("", (_, later) -> later);
  }

  Api api(Term of) {
    return cluster.api(of.leader());
  }

  /// Repeats a request while it fails, as an operator would during an election.
  void post(String path, String body) {
    soon(() -> api(term()).post(path, body).is(200));
  }

  // ---- messages

  /// Publishes a message for each device in the list. If a message is not acknowledged, the device
  /// publishes another one, because the first may have been stored.
  void publish(List<Device> devices) {
    Deque<Device> left = new ArrayDeque<>(devices);
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(
            () -> {
              term();
              while (term != null && !left.isEmpty()) {
                publishWindow(requireNonNull(client), left);
              }
              return left.isEmpty();
            });
  }

  private void publishWindow(MqttSocket publisher, Deque<Device> left) {
    int first = published.size();
    left.stream().limit(WINDOW).forEach(published::add);
    for (int number = first; number < published.size(); number++) {
      Device device = published.get(number);
      publisher.sendPublish(device.topic(), device.payload(number), 1, number - first + 1);
    }
    for (int number = first; number < published.size(); number++) {
      if (!(publisher.expectPacketOrClosed() instanceof Packet.Puback ack)
          || ack.reason().isError()) {
        term = null; // connect again
        return;
      }
      assertThat(ack.packetId()).isEqualTo(number - first + 1);
      acknowledged.put(number, left.remove());
    }
  }

  Set<Integer> acknowledged() {
    return Collections.unmodifiableSet(acknowledged.keySet());
  }

  Device deviceOf(int number) {
    return published.get(number);
  }

  long publishedBytes() {
    return published.stream().mapToLong(device -> device.payloadBytes).sum();
  }

  // ---- faults

  void transferLeadership(Random random) {
    String leader = term().leader();
    List<String> others = Stream.of(ALL).filter(name -> !name.equals(leader)).toList();
    post(
        "/api/v1/cluster/transfer",
        Api.json("{'node': '%s'}".formatted(others.get(random.nextInt(others.size())))));
  }

  void crashLeader() {
    String leader = term().leader();
    cluster.kill(leader);
    term = null;
    cluster.start(settings, leader);
  }

  void restartAll() {
    term = null;
    Stream.of(ALL).parallel().forEach(cluster::stop);
    Stream.of(ALL).forEach(name -> cluster.node(name).process().awaitEnd(TIMEOUT));
    cluster.start(settings, ALL);
  }
}
