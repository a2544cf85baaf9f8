package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A node.
///
/// @param version null: the node does not answer, or has not joined the cluster yet
/// @param state `ready`, `starting`, `no-quorum`, `draining` or `gone` (it does not answer)
/// @param role `single`, `leader`, `follower` or `learner` (it does not vote, because it still
///   copies the state or was added as non-voting)
/// @param address where it is reached by other nodes; of a single node where its API is
/// @param lag how many log entries the node has not applied yet; null: it does not answer
/// @param leaderChanges how often the node has seen a new leader since it started. Null, like the
///   figures after it: the node does not answer, or has not measured it
/// @param replicationMillisP99 how long changes of this node took in the last 10 s until a majority
///   had them and the node had applied them
/// @param log where the cluster's log is; null: the nodes keep it themselves
/// @param diskFreeBytes on the disk of the data directory. Also null if the store is in memory
/// @param upgradePending whether all nodes run a new version, and the upgrade is not finalized
public record Node(
    String id,
    @Nullable String version,
    String state,
    String role,
    @Nullable String address,
    int connections,
    long uptimeSeconds,
    @Nullable Long lag,
    @Nullable Long leaderChanges,
    @Nullable Double replicationMillisP99,
    @Nullable Double messagesReceivedPerSecond,
    @Nullable Double messagesSentPerSecond,
    @Nullable Double cpuPercent,
    @Nullable String log,
    @Nullable Long heapUsedBytes,
    @Nullable Long heapMaxBytes,
    @Nullable Long diskFreeBytes,
    @Nullable Long diskTotalBytes,
    @Nullable Boolean upgradePending) {

  public Node(
      String id,
      @Nullable String version,
      String state,
      String role,
      @Nullable String address,
      int connections,
      long uptimeSeconds,
      @Nullable Long lag,
      @Nullable Long leaderChanges,
      @Nullable Double replicationMillisP99,
      @Nullable Double messagesReceivedPerSecond,
      @Nullable Double messagesSentPerSecond,
      @Nullable Double cpuPercent,
      @Nullable String log) {
    this(
        id,
        version,
        state,
        role,
        address,
        connections,
        uptimeSeconds,
        lag,
        leaderChanges,
        replicationMillisP99,
        messagesReceivedPerSecond,
        messagesSentPerSecond,
        cpuPercent,
        log,
        null,
        null,
        null,
        null,
        null);
  }

  /// As in release 5b12257.
  public Node(
      String id,
      String version,
      String state,
      String role,
      @Nullable String address,
      int connections,
      long uptimeSeconds) {
    this(
        id,
        version,
        state,
        role,
        address,
        connections,
        uptimeSeconds,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null);
  }
}
