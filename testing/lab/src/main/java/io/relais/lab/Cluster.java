package io.relais.lab;

import io.relais.lab.Event.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// The nodes of the cluster under test, and the administrative actions that an operator performs on
/// them.
///
/// Owner: the thread of the [Lab]. Each node also has a thread that restarts it, and a thread that
/// records its alarms.
final class Cluster {
  static final int MQTT_PORT = 1883;

  /// How long the nodes may take to become ready.
  static final Duration READY_MAX = Duration.ofMinutes(2);

  private static final int VOTERS_MAX = 5;
  private static final int PEER_PORT = 7881;
  private static final int PEER_PORTS = 50;
  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration WATCH = Duration.ofSeconds(1);

  /// An operation that is retried until it succeeds.
  private interface Attempt<T> {
    T run() throws IOException, InterruptedException;
  }

  private final Options options;
  private final History history;
  private final List<Node> nodes = new ArrayList<>();
  private final Certificates certificates;
  private final Dns dns;
  private final Path file;
  // the number of address changes, by node number
  private final Map<Integer, Integer> moves = new ConcurrentHashMap<>();
  private final Api api = new Api();

  /// @param program the `relais` command that the nodes run initially
  Cluster(Options options, Path home, List<String> program, Network network, History history)
      throws IOException {
    this.options = options;
    this.history = history;
    this.certificates = new Certificates(home, program);
    this.dns = new Dns(home, options.nodes);
    // Always pass a configuration file, even an empty one, so that the nodes do not load a file
    // from a default location.
    this.file =
        options.configuration != null
            ? options.configuration
            : Files.writeString(home.resolve("empty.yaml"), "{}\n");
    for (int number = 1; number <= options.nodes; number++) {
      int nodeNumber = number;
      nodes.add(new Node(number, home, network, dns, history, program, () -> settings(nodeNumber)));
    }
  }

  /// Returns the command-line options of a node. Later settings override earlier ones. The limits
  /// that the test load needs come first, then the user's settings, and then the settings that the
  /// test cluster requires.
  private List<String> settings(int number) {
    List<String> settings = new ArrayList<>(options.limits());
    settings.addAll(options.settings);
    settings.addAll(
        List.of(
            "node.id=" + Node.name(number),
            "store=disk",
            "listeners.0.allow-anonymous=true",
            "admin.bind=0.0.0.0:" + Api.PORT,
            "cluster.bind=" + Network.address(number) + ":" + peerPort(number),
            IntStream.rangeClosed(1, options.nodes)
                .filter(member -> member <= VOTERS_MAX || member == number)
                .mapToObj(member -> Node.name(member) + "=" + peerAddress(member))
                .collect(Collectors.joining(",", "cluster.members=", ""))));
    settings.addAll(certificates.settings());
    List<String> all =
        new ArrayList<>(List.of("--config", file.toString(), "--listen", "0.0.0.0:" + MQTT_PORT));
    settings.forEach(setting -> all.addAll(List.of("--set", setting)));
    return all;
  }

  private String peerAddress(int number) {
    return Dns.hostName(number) + ":" + peerPort(number);
  }

  int peerPort(int number) {
    return PEER_PORT + moves.getOrDefault(number, 0) % PEER_PORTS;
  }

  /// Gives a node a new cluster address in the settings of all nodes. Each node picks up the change
  /// at its next start.
  void move(Node node) {
    moves.merge(node.number(), 1, Integer::sum);
  }

  Certificates certificates() {
    return certificates;
  }

  Dns dns() {
    return dns;
  }

  List<Node> nodes() {
    return nodes;
  }

  List<Node> voters() {
    return nodes.subList(0, Math.min(nodes.size(), VOTERS_MAX));
  }

  /// Starts the cluster, and waits until all nodes are ready.
  void create(Threads threads) throws IOException, InterruptedException, StuckException {
    for (Node node : nodes) {
      threads.repeat(node + " supervisor", WATCH, node::supervise);
      Set<String> raised = new HashSet<>();
      threads.repeat(node + " alarms", WATCH, () -> recordAlarms(node, raised));
    }
    for (Node node : voters()) {
      node.start();
    }
    addNonVoters();
  }

  /// Adds and starts the non-voting nodes, and waits until all nodes are ready. The voters must be
  /// running.
  void addNonVoters() throws IOException, InterruptedException, StuckException {
    awaitReady(voters());
    for (Node node : nodes.subList(voters().size(), nodes.size())) {
      add(node, leader());
    }
  }

  /// Adds and starts a node, and waits until it is ready.
  void add(Node node, Node through) throws IOException, InterruptedException, StuckException {
    var member =
        Map.of(
            "id",
            node.name(),
            "address",
            peerAddress(node.number()),
            "voting",
            voters().contains(node));
    retry(node + " is not added", () -> api.call(through, "POST", "/api/v1/nodes", member));
    node.start();
    awaitReady(List.of(node));
  }

  /// @param onLastHistory runs whenever the removal is refused because points would be lost
  void remove(Node node, Node through, Runnable onLastHistory)
      throws InterruptedException, StuckException {
    retry(
        node + " is not removed",
        () -> {
          try {
            return api.call(through, "DELETE", "/api/v1/nodes/" + node.name(), Map.of());
          } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            if (reason.contains("would be lost")) {
              onLastHistory.run();
            }
            if (!reason.contains("The cluster has no node")) { // an earlier attempt has succeeded
              throw e;
            }
            return MissingNode.getInstance();
          }
        });
  }

  Api api() {
    return api;
  }

  private void recordAlarms(Node node, Set<String> raised) throws InterruptedException {
    Set<String> now = new HashSet<>();
    try {
      for (JsonNode alarm : api.get(node, "/api/v1/alarms?node=" + node.name()).path("items")) {
        now.add(alarm.path("name").asString());
      }
    } catch (IOException e) {
      history.note(node.name(), "shows no alarms: " + e);
      return;
    }
    raised.retainAll(now);
    now.stream()
        .filter(raised::add)
        .forEach(name -> history.record(node.name(), Kind.ALARM, 0, name));
  }

  void awaitReady(List<Node> awaitedNodes) throws InterruptedException, StuckException {
    for (Node node : awaitedNodes) {
      retry(
          node + " is not ready",
          () -> {
            api.requireReady(node);
            return node;
          });
    }
  }

  /// Waits until a node's output after position `from` contains `words`.
  void awaitOutput(Node node, long from, String words) throws InterruptedException, StuckException {
    retry(
        node + " does not say '" + words + "'",
        () -> {
          if (!node.outputFrom(from).contains(words)) {
            throw new IOException("see its output");
          }
          return node;
        });
  }

  /// Returns the time on a node's system clock.
  Instant clock(Node node) throws IOException, InterruptedException {
    return api.clock(node);
  }

  Node leader() throws InterruptedException, StuckException {
    return retry("there is no leader", this::findLeader);
  }

  private Node findLeader() throws IOException, InterruptedException {
    JsonNode members = api.get(nodes.getFirst(), "/api/v1/nodes").path("items");
    for (JsonNode member : members) {
      if (member.path("role").asString().equals("leader")) {
        return nodes.get(Integer.parseInt(member.path("id").asString().substring(1)) - 1);
      }
    }
    throw new IOException("n1 shows " + members);
  }

  void finalizeUpgrade() throws InterruptedException, StuckException {
    retry(
        "the upgrade is not finalized",
        () -> api.call(findLeader(), "PUT", "/api/v1/cluster/finalize", Map.of()));
  }

  private <T> T retry(String failure, Attempt<T> attempt)
      throws InterruptedException, StuckException {
    long end = System.nanoTime() + READY_MAX.toNanos();
    while (true) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (history.query(checker -> checker.count(Violation.Rule.STOPPED)) > 0) {
          throw new StuckException(failure + ", and a node has stopped");
        }
        if (System.nanoTime() > end) {
          throw new StuckException(
              "%s after %d s: %s".formatted(failure, READY_MAX.toSeconds(), e));
        }
        Thread.sleep(RETRY);
      }
    }
  }
}
