package io.relais.api;

import org.jspecify.annotations.Nullable;

/// The status of a cluster member or of a single node. Listed by `GET /api/v1/nodes`.
///
/// @param id The node's ID, from its `node.id` setting.
/// @param version The Relais version that the node runs. Null if the node is unreachable or has not
///   joined the cluster yet.
/// @param state The node's state: `ready`, `starting` (which includes catching up with the
///   cluster), `no-quorum` (it cannot write to the cluster's replicated log, for example because it
///   cannot reach a majority of the nodes), `draining` (it disconnects its clients and refuses new
///   ones) or `gone` (unreachable).
/// @param role The node's role: `single`, `leader`, `follower` or `learner`. A learner does not
///   vote, because it is still copying the cluster's data or was added as non-voting.
/// @param address The address at which other nodes reach the node. For a single node, the address
///   of its API. Null if the address is unknown.
/// @param connections The number of clients connected to the node, or 0 if the node is unreachable.
/// @param uptimeSeconds The time since the node started, in seconds, or 0 if the node is
///   unreachable.
/// @param lag The number of committed entries in the cluster's replicated log that the node has not
///   applied yet. Null if the node is unreachable or has not joined the cluster yet.
/// @param leaderChanges The number of leader changes that the node has seen since it started. Null
///   if the node is unreachable, is a single node, or has not measured this yet.
/// @param replicationMillisP99 The 99th percentile of the time until a change from this node was
///   stored by a majority and applied by the node, in milliseconds, over the last 10 seconds. Null
///   if the node is unreachable, is a single node, or has not measured this yet.
/// @param messagesReceivedPerSecond The messages that the node received per second, averaged over
///   the last 5 seconds. Null if the node is unreachable or has not measured this yet.
/// @param messagesSentPerSecond The messages that the node sent per second, averaged over the last
///   5 seconds. Null if the node is unreachable or has not measured this yet.
/// @param cpuPercent The CPU usage of the node's process, from 0 to 100 percent of all processors
///   available to it. Null if the node is unreachable or has not measured this.
/// @param log The address of the external server, such as Kafka, that stores the cluster's
///   replicated log. Null if the nodes keep the log themselves, or if the node is unreachable or is
///   a single node.
/// @param heapUsedBytes The Java heap in use, in bytes. Null if the node is unreachable or has not
///   measured this yet.
/// @param heapMaxBytes The maximum size of the Java heap, in bytes. Null if the node is unreachable
///   or has not measured this yet.
/// @param diskFreeBytes The free space on the disk of the data directory, in bytes. Null if the
///   node keeps its data only in memory, or if the node is unreachable or has not measured this
///   yet.
/// @param diskTotalBytes The total size of the disk of the data directory, in bytes. Null if the
///   node keeps its data only in memory, or if the node is unreachable or has not measured this
///   yet.
/// @param upgradePending Whether all nodes run a new version, but the upgrade has not been
///   finalized with `relais ctl cluster finalize` yet. Null if the node is unreachable or has not
///   joined the cluster yet.
/// @param history Whether the node's history has all points. Null if the node is unreachable, is a
///   single node, or has not joined the cluster yet.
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
    @Nullable Boolean upgradePending,
    @Nullable HistoryStatus history) {}
