package io.relais.features.rebalance;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The clients that a [Rebalancing] has disconnected, and that have not connected again yet.
///
/// A client without a persistent session may return with another client ID. Only the number of
/// clients can show that. New clients raise that number too, so it must soon come back to exactly
/// its old value and stay there. A client with an assigned ID always returns with another one, so
/// for it the number only has to reach the old value.
///
/// Owner: the thread `relais-rebalance`. Limits: the clients that are moved in ten seconds.
final class AwaitedClients {
  /// A node may need this long to release a session. Until then, the client still looks connected.
  private static final Duration RELEASE_TIME = Duration.ofSeconds(3);

  private static final Duration RECOVERY_TIME_MAX = Duration.ofSeconds(10);
  private static final Duration STEADY_TIME_MIN = Duration.ofSeconds(5);

  /// In a tenant, it has a prefix.
  private static final Pattern ASSIGNED_ID = Pattern.compile("relais-[\\w.]{22}$");

  /// What the cluster's state says about a client ID.
  interface Sessions {
    /// To any node.
    boolean isConnected(String clientId);

    boolean isPersistent(String clientId);
  }

  private final Sessions sessions;
  private final Map<String, Long> sentNanos = new LinkedHashMap<>(); // the oldest first
  private int clientsBefore;
  private long lastSentNanos;
  private long lastUnsteadyNanos; // when the number of clients last differed from its old value

  AwaitedClients(Sessions sessions) {
    this.sessions = sessions;
  }

  /// @param clientsOfCluster how many were connected before these were disconnected
  void add(List<String> clientIds, int clientsOfCluster, long nowNanos) {
    if (sentNanos.isEmpty()) {
      clientsBefore = clientsOfCluster;
    }
    lastSentNanos = nowNanos;
    lastUnsteadyNanos = nowNanos;
    clientIds.forEach(clientId -> sentNanos.putIfAbsent(clientId, nowNanos));
  }

  /// @param clientsOfCluster how many are connected now
  void removeReturned(int clientsOfCluster, long nowNanos) {
    if (clientsOfCluster != clientsBefore) {
      lastUnsteadyNanos = nowNanos;
    }
    boolean hasRecovered =
        lastUnsteadyNanos - lastSentNanos < RECOVERY_TIME_MAX.toNanos()
            && nowNanos - lastUnsteadyNanos > STEADY_TIME_MIN.toNanos();
    Predicate<String> hasOtherId =
        clientId ->
            !sessions.isPersistent(clientId)
                && (hasRecovered
                    || (clientsOfCluster >= clientsBefore && ASSIGNED_ID.matcher(clientId).find()));
    sentNanos
        .entrySet()
        .removeIf(
            sent ->
                nowNanos - sent.getValue() >= RELEASE_TIME.toNanos()
                    && (sessions.isConnected(sent.getKey()) || hasOtherId.test(sent.getKey())));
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
