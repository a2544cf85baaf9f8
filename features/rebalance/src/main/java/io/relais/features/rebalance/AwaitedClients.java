package io.relais.features.rebalance;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The clients that a [Rebalancing] has disconnected, and that have not connected again yet.
///
/// A client without a persistent session may return with another client ID. So such clients also
/// count as returned when the cluster has as many clients as before.
///
/// Owner: the thread `relais-rebalance`. Limits: the clients that are moved in ten seconds.
final class AwaitedClients {
  /// A node may need this long to release a session. Until then, the client still looks connected.
  private static final Duration RELEASE_TIME = Duration.ofSeconds(3);

  /// What the cluster's state says about a client ID.
  interface Sessions {
    /// To any node.
    boolean isConnected(String clientId);

    boolean isPersistent(String clientId);
  }

  private final Sessions sessions;
  private final Map<String, Long> sentNanos = new LinkedHashMap<>(); // the oldest first
  private int clientsBefore;

  AwaitedClients(Sessions sessions) {
    this.sessions = sessions;
  }

  /// @param clientsOfCluster how many were connected before these were disconnected
  void add(List<String> clientIds, int clientsOfCluster, long nowNanos) {
    if (sentNanos.isEmpty()) {
      clientsBefore = clientsOfCluster;
    }
    clientIds.forEach(clientId -> sentNanos.putIfAbsent(clientId, nowNanos));
  }

  /// @param clientsOfCluster how many are connected now
  void removeReturned(int clientsOfCluster, long nowNanos) {
    boolean isComplete = clientsOfCluster >= clientsBefore;
    sentNanos
        .entrySet()
        .removeIf(
            sent ->
                nowNanos - sent.getValue() >= RELEASE_TIME.toNanos()
                    && (sessions.isConnected(sent.getKey())
                        || (isComplete && !sessions.isPersistent(sent.getKey()))));
  }

  boolean isEmpty() {
    return sentNanos.isEmpty();
  }

  boolean hasAnyAwayFor(Duration time, long nowNanos) {
    return sentNanos.values().stream().anyMatch(since -> nowNanos - since >= time.toNanos());
  }

  /// The clients that have been away for the longest time come first.
  List<String> clientIds() {
    return List.copyOf(sentNanos.keySet());
  }
}
