package io.relais.features.rebalance;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The clients that a [Rebalancing] has disconnected and that have not reconnected yet.
///
/// A client without a persistent session may reconnect with a different client ID. Its return can
/// then be detected only from the total number of connected clients. New clients raise that total
/// too, so the client counts as reconnected only if the total soon returns to exactly its old value
/// and stays there. If the broker assigned the client's ID, the ID is certain to change, so it is
/// enough that the total reaches its old value.
///
/// Owner: the `relais-rebalance` thread. Limits: the number of clients that are moved in ten
/// seconds.
final class AwaitedClients {
  /// A node may need this long to release a session. Until then, the client still looks connected.
  private static final Duration RELEASE_TIME = Duration.ofSeconds(3);

  private static final Duration RECOVERY_TIME_MAX = Duration.ofSeconds(10);
  private static final Duration STEADY_TIME_MIN = Duration.ofSeconds(5);

  /// Matches a client ID that the broker has assigned. In a tenant, the ID has a prefix.
  private static final Pattern ASSIGNED_ID = Pattern.compile("relais-[\\w.]{22}$");

  /// Looks up client IDs in the cluster's state.
  interface Sessions {
    /// Whether the client is connected to any node.
    boolean isConnected(String clientId);

    boolean isPersistent(String clientId);
  }

  private final Sessions sessions;
  // disconnect time by client ID, oldest first
  private final Map<String, Long> disconnectedNanos = new LinkedHashMap<>();
  private int clientsBefore;
  private long lastDisconnectNanos;
  // when the number of connected clients last differed from `clientsBefore`
  private long lastUnsteadyNanos;

  AwaitedClients(Sessions sessions) {
    this.sessions = sessions;
  }

  /// @param clientsOfCluster the number of connected clients in the cluster before these clients
  ///   were disconnected
  void add(List<String> clientIds, int clientsOfCluster, long nowNanos) {
    if (disconnectedNanos.isEmpty()) {
      clientsBefore = clientsOfCluster;
    }
    lastDisconnectNanos = nowNanos;
    lastUnsteadyNanos = nowNanos;
    clientIds.forEach(clientId -> disconnectedNanos.putIfAbsent(clientId, nowNanos));
  }

  /// @param clientsOfCluster the number of clients that are now connected to the cluster
  void removeReturned(int clientsOfCluster, long nowNanos) {
    if (clientsOfCluster != clientsBefore) {
      lastUnsteadyNanos = nowNanos;
    }
    boolean hasRecovered =
        lastUnsteadyNanos - lastDisconnectNanos < RECOVERY_TIME_MAX.toNanos()
            && nowNanos - lastUnsteadyNanos > STEADY_TIME_MIN.toNanos();
    Predicate<String> hasOtherId =
        clientId ->
            !sessions.isPersistent(clientId)
                && (hasRecovered
                    || (clientsOfCluster >= clientsBefore && ASSIGNED_ID.matcher(clientId).find()));
    disconnectedNanos
        .entrySet()
        .removeIf(
            sent ->
                nowNanos - sent.getValue() >= RELEASE_TIME.toNanos()
                    && (sessions.isConnected(sent.getKey()) || hasOtherId.test(sent.getKey())));
  }

  boolean isEmpty() {
    return disconnectedNanos.isEmpty();
  }

  boolean hasAnyOfflineFor(Duration time, long nowNanos) {
    return disconnectedNanos.values().stream()
        .anyMatch(since -> nowNanos - since >= time.toNanos());
  }

  /// Returns the IDs of the awaited clients, starting with the client that has been offline the
  /// longest.
  List<String> clientIds() {
    return List.copyOf(disconnectedNanos.keySet());
  }
}
