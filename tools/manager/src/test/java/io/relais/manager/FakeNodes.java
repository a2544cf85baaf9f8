package io.relais.manager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.relais.api.HistoryStatus;
import io.relais.api.Json;
import io.relais.api.StoredSecrets;
import io.relais.manager.host.Programs;
import io.relais.runtime.FakeHttpServer.Response;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Simulates the nodes on the fake hosts: their shared state, and the API endpoints that the
/// manager uses.
///
/// Owner: guarded by this object's lock. Tests modify it between commands.
final class FakeNodes {
  private static final String SESSION = "a-session";
  private static final String NODES = "/api/v1/nodes";

  /// The addresses of the cluster members, by name. Empty until a cluster has formed.
  final Map<String, String> members = new TreeMap<>();

  final Set<String> keys = new HashSet<>();

  /// The cluster nodes that were restarted without first moving their clients away, while the other
  /// nodes were serving clients.
  final List<String> restartedWithClients = new ArrayList<>();

  /// The script functions and API requests that have changed a host or the cluster.
  final List<String> changes = new ArrayList<>();

  /// Whether a node older than 1.4 has run at the same time as a node of another version.
  boolean hasMixedOldNodes;

  volatile boolean wasRebalanced;

  /// The version whose cluster format the cluster writes.
  volatile String finalizedVersion = "8.0";

  /// The number of log entries by which each member lags behind, by name.
  final Map<String, Integer> lags = new HashMap<>();

  /// The states that each member's history will report in turn, by name. The last state stays.
  final Map<String, Deque<String>> histories = new HashMap<>();

  /// The query of the last request that removed a member.
  @Nullable String removalQuery;

  String leader = "lyon-1";

  /// The password of `admin`, or null if it is still the initial password.
  @Nullable String password;

  /// The number of sign-ins that are refused after each wrong password.
  int lockout;

  int wrongPasswords;
  private int lockedSignIns;
  private UUID cluster = UUID.randomUUID();
  private int version;
  private final Map<String, Integer> joinedAt = new HashMap<>();

  /// The number of upcoming membership changes that will be refused.
  int refusals;

  /// Nodes of this version receive no messages. A host without a node has the empty version.
  @Nullable String deafVersion;

  /// The number of requests that carried an API key or a password.
  int secretsReceived;

  private final FakeSurroundings surroundings;
  private final Map<FakeHost, HttpExchange> listeners = new HashMap<>();
  private final Map<FakeHost, String> lastPayloads = new HashMap<>();

  FakeNodes(FakeSurroundings surroundings) {
    this.surroundings = surroundings;
  }

  private List<FakeHost> running() {
    return surroundings.hosts().stream().filter(FakeHost::isRunning).toList();
  }

  boolean acceptsPeersAt(String address) {
    return running().stream().anyMatch(host -> host.address.equals(address) && !host.blocksCluster);
  }

  void onStop(FakeHost host) {
    if (host.hasJoined && state(host).equals("ready")) {
      restartedWithClients.add(host.name());
    }
  }

  /// Called when a node starts. A new cluster forms once all of its nodes are running.
  void onStart(FakeHost host) {
    hasMixedOldNodes |=
        running().stream().anyMatch(node -> FakeHost.isOld(node.version()))
            && running().stream().map(FakeHost::version).distinct().count() > 1;
    List<FakeHost> clustered =
        running().stream().filter(node -> node.isClustered() && !node.blocksCluster).toList();
    if (members.isEmpty()
        && host.isClustered()
        && clustered.stream()
            .map(FakeHost::name)
            .toList()
            .containsAll(host.listedMembers().propertyNames())) {
      assertThat(clustered)
          .as("nodes that bring data into a new cluster")
          .filteredOn(node -> node.messages > 0 || node.hasJoined)
          .hasSizeLessThan(2)
          .allMatch(node -> node.hasRecovered || !node.hasJoined);
      clustered.forEach(node -> node.hasRecovered = false);
      cluster = UUID.randomUUID();
      joinedAt.clear();
      version = 1;
      clustered.forEach(
          node -> members.put(node.name(), node.listedMembers().path(node.name()).asString()));
    }
    admitMembers();
  }

  private void admitMembers() {
    running().stream().filter(host -> isMember(host) && !host.blocksCluster).forEach(this::admit);
    int newest = serving().stream().mapToInt(host -> host.messages).max().orElse(0);
    serving().forEach(host -> host.messages = newest);
  }

  /// A removed node cannot become a member again with its old data.
  private boolean isMember(FakeHost host) {
    return members.containsKey(host.name())
        && (!host.membership.contains(cluster.toString())
            || host.membership.contains(seat(host.name())));
  }

  private void admit(FakeHost host) {
    host.hasJoined = true;
    host.membership =
        "relais cluster 2\nMEMBER\n%s\n%s\n%d 7\n".formatted(cluster, host.name(), version)
            + members.keySet().stream().map(this::seat).collect(Collectors.joining());
  }

  private String seat(String name) {
    return "%s %s %d\n"
        .formatted(
            name,
            requireNonNull(members.get(name)).replaceFirst("\\[?(.*?)]?:(\\d+)$", "$1 $2"),
            joinedAt.getOrDefault(name, 1));
  }

  private List<FakeHost> serving() {
    return running().stream().filter(host -> state(host).matches("ready|draining")).toList();
  }

  /// Stores one more message on each node that is serving.
  synchronized void acknowledgeMessage() {
    assertThat(serving()).isNotEmpty().allSatisfy(FakeHost::receiveMessage);
  }

  private String state(FakeHost host) {
    if (!host.isRunning() || (host.isClustered() && !(host.hasJoined && isMember(host)))) {
      return "gone";
    }
    if (host.hasJoined
        && 2 * running().stream().filter(other -> members.containsKey(other.name())).count()
            <= members.size()) {
      return "no-quorum";
    }
    return host.isDraining ? "draining" : "ready";
  }

  synchronized void handle(FakeHost host, HttpExchange exchange) throws IOException {
    byte[] request = exchange.getRequestBody().readAllBytes();
    String call = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
    String token =
        Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Authorization"), "")
            .replace("Bearer ", "");
    String state = state(host);
    if (state.equals("gone") && call.equals("GET /health/ready")) {
      // Respond instead of closing the connection, or the manager would retry with TLS on this
      // port.
      send(exchange, 503, Map.of());
    } else if (state.equals("gone")) {
      exchange.close();
    } else if (call.equals("GET /health/ready")) {
      boolean isReady = state.equals("ready");
      send(
          exchange,
          isReady ? 200 : 503,
          Map.of("status", isReady ? "up" : state, "node", host.name()));
    } else {
      secretsReceived++;
      JsonNode body = Json.MAPPER.readTree(request);
      if (call.equals("POST /api/v1/session")) {
        signIn(host, body.path("password").asString(), exchange);
      } else if (token.equals(SESSION) || keys.contains(token)) {
        serve(host, call, body, exchange);
      } else {
        refuse(exchange, 401, "Unauthorized");
      }
    }
  }

  private void signIn(FakeHost host, String given, HttpExchange exchange) throws IOException {
    if (lockedSignIns > 0) {
      lockedSignIns--;
      refuse(exchange, 429, "Too many attempts");
    } else if (password == null
        ? host.file("environment").contains("PASSWORD=" + given + "\n")
        : password.equals(given)) {
      send(exchange, 200, Map.of("token", SESSION));
    } else {
      wrongPasswords++;
      lockedSignIns = lockout;
      refuse(exchange, 401, "Wrong password");
    }
  }

  private void serve(FakeHost host, String call, JsonNode body, HttpExchange exchange)
      throws IOException {
    switch (call) {
      case "POST /api/v1/keys" -> {
        String key = "secret-key-" + secretsReceived;
        keys.add(key);
        send(exchange, 201, Map.of("key", key));
      }
      case "DELETE /api/v1/session" -> send(exchange, 200, Map.of());
      case "POST /api/v1/cluster/rebalance" -> {
        wasRebalanced = true;
        send(exchange, 200, Map.of());
      }
      case "PUT /api/v1/cluster/finalize" -> {
        assertThat(isUpgradePending()).isTrue();
        changes.add(call);
        finalizedVersion = host.version();
        send(exchange, 200, Map.of());
      }
      case "GET /api/v1/store/secrets" -> {
        if (host.version().equals("1.0")) {
          refuse(exchange, 404, "Not found");
        } else {
          send(exchange, 200, new StoredSecrets(true, false, List.of()));
        }
      }
      case "GET /api/v1/store/backup" ->
          send(exchange, host.version().equals("1.0") ? 200 : 400, "written by 1.0");
      case "POST /api/v1/store/backup" ->
          send(
              exchange,
              body.has("passphrase") ? 200 : 400,
              "written by %s with %d messages and the passphrase %s"
                  .formatted(host.version(), host.messages, body.path("passphrase").asString("")));
      case "GET " + NODES -> send(exchange, 200, Map.of("items", seenFrom(host)));
      case "GET /api/v1/subscribe" -> subscribe(host, exchange);
      case "POST /api/v1/publish" -> {
        String payload = body.path("payload").asString();
        lastPayloads.put(host, payload);
        List.copyOf(listeners.keySet()).forEach(to -> deliver(payload, to));
        send(exchange, 200, Map.of());
      }
      default -> changeMembers(call, body, exchange);
    }
  }

  private List<Map<String, Object>> seenFrom(FakeHost host) {
    if (!host.hasJoined) {
      return List.of(describe(host.name(), "single", ""));
    }
    return members.entrySet().stream()
        .map(
            member ->
                describe(
                    member.getKey(),
                    member.getKey().equals(leader) ? "leader" : "follower",
                    member.getValue()))
        .toList();
  }

  private Map<String, Object> describe(String name, String role, String address) {
    Map<String, Object> node = new HashMap<>(Map.of("id", name, "role", role, "address", address));
    node.putAll(Map.of("state", "gone", "lag", lags.getOrDefault(name, 0), "connections", 5));
    named(name)
        .forEach(
            host ->
                node.putAll(Map.of("state", state(host), "version", host.version() + "+2f0cfae3")));
    if (!role.equals("single") && !"gone".equals(node.get("state"))) {
      if (named(name).stream().noneMatch(host -> FakeHost.isOld(host.version()))) {
        node.put("history", nextHistory(name));
      }
      node.put("upgradePending", isUpgradePending());
    }
    return node;
  }

  private boolean isUpgradePending() {
    return serving().size() == members.size()
        && serving().stream().noneMatch(host -> host.version().equals(finalizedVersion));
  }

  void reportHistory(String name, String... states) {
    histories.put(name, new ArrayDeque<>(List.of(states)));
  }

  private HistoryStatus nextHistory(String name) {
    Deque<String> states = histories.getOrDefault(name, new ArrayDeque<>(List.of("complete")));
    String state = states.size() > 1 ? states.remove() : states.element();
    return new HistoryStatus(state, null, 1 << 20, 4 << 20, "it is " + state);
  }

  private List<FakeHost> named(String name) {
    return running().stream().filter(host -> host.name().equals(name)).toList();
  }

  /// Registers a subscriber and replays the last messages to it, so that no test depends on whether
  /// the subscription came before the publish.
  private void subscribe(FakeHost host, HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, 0);
    HttpExchange before = listeners.put(host, exchange);
    if (before != null) {
      before.close();
    }
    lastPayloads.values().forEach(payload -> deliver(payload, host));
  }

  private void deliver(String payload, FakeHost to) {
    HttpExchange listener = listeners.get(to);
    if (to.version().equals(deafVersion)) {
      surroundings.pause(
          // Advance the fake clock so that the manager times out at once, because this node will
          // never receive a message.
          Programs.SHORT_TIMEOUT);
    } else if (listener != null) {
      try {
        listener
            .getResponseBody()
            .write("data: {\"payload\": \"%s\"}\n\n".formatted(payload).getBytes(UTF_8));
        listener.getResponseBody().flush();
      } catch (IOException hasLeft) {
        listeners.remove(to);
      }
    }
  }

  private void changeMembers(String call, JsonNode body, HttpExchange exchange) throws IOException {
    String name = call.replaceFirst(".*" + NODES + "/?([^/]*).*", "$1");
    changes.add(call);
    if (refusals > 0) {
      refusals--;
      refuse(exchange, 503, "There is no leader");
      return;
    }
    switch (name.isEmpty() ? call : call.replace(name, "*")) {
      case "POST " + NODES -> {
        members.put(body.path("id").asString(), body.path("address").asString());
        joinedAt.put(body.path("id").asString(), ++version);
        admitMembers();
      }
      case "DELETE " + NODES + "/*" -> {
        members.remove(name);
        removalQuery = exchange.getRequestURI().getQuery();
        named(name).forEach(host -> host.process = "stopped");
        version++;
        admitMembers();
      }
      case "PUT " + NODES + "/*/drain" -> named(name).forEach(host -> host.isDraining = true);
      case "DELETE " + NODES + "/*/drain" -> named(name).forEach(host -> host.isDraining = false);
      default -> {
        refuse(exchange, 400, "No such call: " + call);
        return;
      }
    }
    send(exchange, 200, Map.of());
  }

  private static void refuse(HttpExchange exchange, int status, String title) throws IOException {
    send(exchange, status, Map.of("type", "about:blank", "title", title, "status", status));
  }

  private static void send(HttpExchange exchange, int status, Object body) throws IOException {
    new Response(status, Json.MAPPER.writeValueAsString(body)).send(exchange);
  }
}
