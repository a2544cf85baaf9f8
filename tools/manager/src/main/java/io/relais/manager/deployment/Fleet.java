package io.relais.manager.deployment;

import static java.util.Objects.requireNonNull;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Credentials;
import io.relais.api.NewNode;
import io.relais.manager.installation.BlockedPort;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Probes;
import io.relais.manager.installation.Steps;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Operates on the running nodes of one managed broker: waits for them, changes the cluster
/// membership, and performs rolling restarts.
///
/// Owner: the thread that runs the command.
public final class Fleet {
  /// The maximum lag, in log entries, at which a node counts as caught up. Under load, a node is
  /// always a few entries behind.
  private static final long LAG_MAX = 50;

  private static final long PROCESS_POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PORT_POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Duration FAILED_START_TIME = Duration.ofSeconds(5);

  public final List<Installation> all;
  private final Steps steps;
  private final Secrets secrets;
  private final Duration timeout;

  /// @param timeout how long a node may take to start and catch up
  public Fleet(List<Installation> all, Steps steps, Secrets secrets, Duration timeout) {
    this.all = all;
    this.steps = steps;
    this.secrets = secrets;
    this.timeout = timeout;
  }

  /// Returns the first node that is up, or null if none is.
  static @Nullable Installation firstUp(List<Installation> nodes) throws IOException {
    for (Installation node : nodes) {
      if (node.isUp()) {
        return node;
      }
    }
    return null;
  }

  public boolean isUp() throws IOException {
    return firstUp(all) != null;
  }

  public Installation anyUp() throws IOException {
    Installation up = firstUp(all);
    if (up == null) {
      throw new IOException(
          "no instance is ready. More than half of them must be running; see `relais manager status`");
    }
    return up;
  }

  void awaitAny() throws IOException {
    await(all, () -> firstUp(all) == null ? all.getFirst() : null);
  }

  void awaitReachable(Installation from, Installation to) throws IOException {
    await(List.of(to), () -> from.reaches(to) ? null : to);
  }

  /// Waits long enough to detect a failed start, and throws if a node has failed. Used for nodes
  /// that cannot become ready yet.
  public void requireRunning(List<Installation> nodes) throws IOException {
    steps.pause(FAILED_START_TIME);
    requireNoFailure(nodes);
  }

  private static void requireNoFailure(List<Installation> nodes) throws IOException {
    for (Installation node : nodes) {
      if (node.query("process").equals("failed")) {
        throw node.failure("failed to start");
      }
    }
  }

  /// Like [#awaitReady], but first creates an API key for the manager if the nodes do not accept
  /// its current key.
  public void awaitStarted(List<Installation> nodes) throws IOException {
    await(nodes, () -> firstUp(nodes) == null ? nodes.getFirst() : null);
    ensureKey();
    awaitReady(nodes);
  }

  /// Waits until these nodes are up, are voting members, and have caught up.
  void awaitReady(List<Installation> targets) throws IOException {
    await(
        targets,
        () -> {
          for (Installation node : targets) {
            if (!node.isUp()) {
              return node;
            }
          }
          if (!targets.getFirst().isRelais) {
            return null;
          }
          Map<String, JsonNode> nodes = targets.getFirst().nodes();
          return targets.stream()
              .filter(node -> !hasCaughtUp(nodes.get(node.name())))
              .findFirst()
              .orElse(null);
        });
  }

  private static boolean hasCaughtUp(@Nullable JsonNode node) {
    return node != null
        && Set.of("ready", "draining").contains(node.path("state").asString(""))
        && !role(node).equals("learner")
        && node.path("lag").asLong(0) <= LAG_MAX;
  }

  private static String role(@Nullable JsonNode node) {
    return node == null ? "" : node.path("role").asString("");
  }

  private interface PendingNodeFinder {
    /// Returns a node that does not yet meet the awaited condition, or null if all nodes do.
    @Nullable Installation find() throws IOException;
  }

  /// Waits until `late` finds no more nodes. Fails before the timeout if the process of a watched
  /// node has failed, or if a new node cannot communicate with the others.
  private void await(List<Installation> watched, PendingNodeFinder late) throws IOException {
    var watch = new Watch(watched);
    boolean isDone =
        steps.await(
            timeout,
            () -> {
              watch.poll();
              return late.find() == null;
            });
    Installation pendingNode = isDone ? null : late.find();
    if (pendingNode != null) {
      List<BlockedPort> blocked = blockedPorts();
      if (blocked.stream().anyMatch(BlockedPort::affectsNewNode)) {
        throw BlockedPort.failure(blocked);
      }
      int port = pendingNode.instance.ports().cluster();
      String advice =
          blocked.isEmpty()
              ? "Check that the instances can reach each other on port " + port
              : BlockedPort.failure(blocked).getMessage();
      if (blocked.isEmpty() && pendingNode.lastSurvey().joined()) {
        advice += ". If half of them have lost their data, run `relais manager recover`";
      }
      throw pendingNode.failure(
          "is not ready after %d s (--timeout)%s"
              .formatted(timeout.toSeconds(), all.size() == 1 ? "" : ". " + advice));
    }
  }

  private List<BlockedPort> blockedPorts() throws IOException {
    return all.size() == 1 ? List.of() : BlockedPort.findAmong(all, steps);
  }

  /// Detects failures that should end a wait before its timeout.
  private final class Watch {
    private final List<Installation> watched;
    private long processesNanos = steps.environment.nanos();
    private long portsNanos = processesNanos;
    private List<BlockedPort> blockedBefore = List.of();

    Watch(List<Installation> watched) {
      this.watched = watched;
    }

    void poll() throws IOException {
      if (steps.environment.nanos() - processesNanos > PROCESS_POLL_INTERVAL_NANOS) {
        requireNoFailure(watched);
        processesNanos = steps.environment.nanos();
      }
      if (steps.environment.nanos() - portsNanos > PORT_POLL_INTERVAL_NANOS) {
        List<BlockedPort> blocked = blockedPorts();
        // Fail only if the same port is blocked in two checks in a row, because a single failure
        // can be caused by a node that was restarting.
        if (blocked.stream()
            .filter(blockedBefore::contains)
            .anyMatch(BlockedPort::affectsNewNode)) {
          throw BlockedPort.failure(blocked);
        }
        blockedBefore = blocked;
        portsNanos = steps.environment.nanos();
      }
    }
  }

  /// Returns the cluster members by name. The map is empty if no node can be queried yet, as in a
  /// dry run.
  public Map<String, JsonNode> members() throws IOException {
    Installation up = firstUp(all);
    try {
      return up == null || secrets.apiKey() == null ? Map.of() : up.nodes();
    } catch (ApiFailure e) {
      if (isUnauthorized(e)) {
        return Map.of();
      }
      throw e;
    }
  }

  private static boolean isUnauthorized(ApiFailure e) {
    return e.problem() != null && e.problem().status() == 401;
  }

  /// Creates an API key for the manager if it has no valid key. The key keeps working when the user
  /// changes the password.
  public void ensureKey() throws IOException {
    if (!all.getFirst().isRelais
        || (steps.isDry ? secrets.apiKey() != null : !members().isEmpty())) {
      return;
    }
    steps.step(
        "create the manager's API key",
        () -> {
          try (ApiClient api = anyUp().newApiClient()) {
            signInAsAdmin(api);
            secrets.setApiKey(
                api.call(
                        "POST",
                        "/api/v1/keys",
                        Map.of(
                            "name",
                            "manager-" + Instant.now().getEpochSecond(),
                            "role",
                            "administrator"),
                        JsonNode.class)
                    .path("key")
                    .asString(""));
            api.call("DELETE", "/api/v1/session", null);
          }
        });
  }

  /// Signs in as `admin`. Tries `RELAIS_PASSWORD`, then the initial password, and prompts only if
  /// the variable is not set. The user's password comes first, because each failed attempt
  /// lengthens the account's lockout.
  private void signInAsAdmin(ApiClient api) throws IOException {
    String given = steps.environment.environment().get("RELAIS_PASSWORD");
    if ((given != null && signIn(api, given)) || signIn(api, secrets.firstPassword())) {
      return;
    }
    String typedPassword = given == null ? steps.dialog.adminPassword() : null;
    if (typedPassword == null || !signIn(api, typedPassword)) {
      throw new IOException(
          (given == null && typedPassword == null ? "" : "the node has rejected the password; ")
              + "the manager needs the current password of 'admin' (after a restore, its password in the backup); set RELAIS_PASSWORD");
    }
  }

  /// Signs in, and returns false if the password is wrong. Waits if earlier failures have caused a
  /// lockout.
  private boolean signIn(ApiClient api, String password) throws IOException {
    var credentials = new Credentials("admin", password);
    long endNanos = steps.environment.nanos() + timeout.toNanos();
    while (true) {
      try {
        api.withToken(
            api.call("POST", "/api/v1/session", credentials, JsonNode.class)
                .path("token")
                .asString(""));
        return true;
      } catch (ApiFailure e) {
        if (isUnauthorized(e)) {
          return false;
        }
        boolean isLockedOut = e.problem() != null && e.problem().status() == 429;
        if (!isLockedOut || steps.environment.nanos() - endNanos > 0) {
          throw e;
        }
        steps.pause(Duration.ofSeconds(1));
      }
    }
  }

  void join(Installation node) throws IOException {
    steps.step(
        node,
        "join the cluster",
        () -> {
          change("POST", "/api/v1/nodes", new NewNode(node.name(), node.instance.peer(), null));
          awaitReady(List.of(node));
        });
  }

  /// Removes a member. The cluster refuses that if the member is reachable and has points that no
  /// other node has.
  ///
  /// @param isHostReached whether the member's data is about to be deleted from its host
  /// @param discardsHistory whether to remove the member even if points would be lost
  public void leave(String name, boolean isHostReached, boolean discardsHistory)
      throws IOException {
    if (isHostReached && !discardsHistory) {
      requireHistoryKept(name);
    }
    // An old group can still lose a host, and its nodes refuse this parameter.
    boolean sendsFlag = discardsHistory && all.stream().noneMatch(Installation::isTooOld);
    String query = sendsFlag ? "?discardHistory=true" : "";
    steps.step(
        name + ": drain, and leave the cluster",
        () -> change("DELETE", "/api/v1/nodes/" + name + query, null));
  }

  /// A stopped node cannot be compared, and the cluster would only warn. But its host still has its
  /// history, which the removal would delete.
  private void requireHistoryKept(String name) throws IOException {
    Map<String, JsonNode> members = members();
    if (members
            .getOrDefault(name, MissingNode.getInstance())
            .path("state")
            .asString("")
            .equals("gone")
        && Histories.areAllIncomplete(members.values())) {
      throw new IOException(
          "%1$s is not running, and no other instance has a complete history. Run `relais manager start %1$s`, so that they can copy its history. To remove it anyway, and lose those points, add --discard-history"
              .formatted(name));
    }
  }

  /// Lets drained nodes accept clients again. An interrupted command can leave a node drained.
  void undrain() throws IOException {
    for (Installation node : all) {
      if (node.health().equals("draining")) {
        steps.step(
            node,
            "accept clients again",
            () -> change("DELETE", "/api/v1/nodes/" + node.name() + "/drain", null));
      }
    }
  }

  /// Sends an API request that changes the cluster. Retries for a while, because a cluster rejects
  /// changes during a leader election.
  void change(String method, String path, @Nullable Object body) throws IOException {
    var refusal = new AtomicReference<>("");
    boolean isDone =
        steps.await(
            Duration.ofSeconds(15),
            () -> {
              awaitAny();
              try {
                ApiClient api = anyUp().api();
                api.call(method, path, body);
                api.takeWarnings().forEach(warning -> steps.dialog.report("warning: " + warning));
                return true;
              } catch (ApiFailure e) {
                refusal.set(String.valueOf(e.getMessage()));
                return method.equals("DELETE")
                    && e.problem() != null
                    && e.problem().status() == 404;
              }
            });
    if (!isDone) {
      throw new IOException(refusal.get());
    }
  }

  /// Restarts nodes one at a time, the cluster leader last. The holder of a shared address comes
  /// even later, so that its clients move only once. If a node fails, it is rolled back to its
  /// previous package and configuration, and the other nodes are left as they are.
  ///
  /// @param releases for each node, the ID of the release (package and configuration) that it
  ///   should run
  public void roll(Map<Installation, String> releases, String title) throws IOException {
    List<Installation> remaining =
        new ArrayList<>(all.stream().filter(releases::containsKey).toList());
    while (!remaining.isEmpty()) {
      Map<String, JsonNode> members = members();
      remaining.sort(
          Comparator.comparing(candidate -> role(members.get(candidate.name())).equals("leader")));
      Installation node =
          remaining.remove(remaining.size() > 1 && holdsAddress(remaining.getFirst()) ? 1 : 0);
      String release = requireNonNull(releases.get(node));
      if (all.size() > 1) {
        steps.step(
            node,
            "move its clients to the other nodes",
            () -> {
              awaitReady(all);
              change("PUT", "/api/v1/nodes/" + node.name() + "/drain", null);
            });
      }
      try {
        steps.step(node, title, () -> node.call("activate", release));
        steps.step(
            node,
            all.size() == 1 ? "wait until ready" : "wait until it has caught up",
            () -> awaitReady(List.of(node)));
        if (node.isRelais) {
          steps.step(
              node,
              "send test messages",
              () -> {
                Probes.exchangeMessages(all, steps);
                node.call("point", "good", release);
              });
        }
      } catch (IOException e) {
        throw rollBack(release.equals(node.lastSurvey().good()) ? List.of() : List.of(node), e);
      }
    }
  }

  private static boolean holdsAddress(Installation node) throws IOException {
    String address = node.lastSurvey().sharedAddress();
    return !address.isEmpty() && node.holds(address);
  }

  /// Rolls nodes back to their last working release.
  ///
  /// @return the failure, with the outcome of the rollback added to its message
  IOException rollBack(List<Installation> failed, IOException failure) {
    List<Installation> revertible =
        failed.stream().filter(node -> !node.lastSurvey().good().isEmpty()).toList();
    if (revertible.isEmpty() || Thread.currentThread().isInterrupted()) {
      return failure;
    }
    String outcome;
    try {
      steps.each(
          revertible,
          node ->
              steps.step(
                  node,
                  "roll back to the previous release",
                  () -> {
                    node.call("activate", node.lastSurvey().good());
                    await(
                        List.of(node),
                        () -> node.health().equals(Installation.SILENT) ? node : null);
                  }));
      outcome =
          "The previous package and settings are running again on "
              + revertible.stream().map(Installation::name).collect(Collectors.joining(", "))
              + ".";
    } catch (IOException e) {
      outcome = "The rollback also failed. " + e.getMessage();
    }
    return new IOException(failure.getMessage() + "\n" + outcome, failure);
  }
}
