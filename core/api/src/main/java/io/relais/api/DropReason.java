package io.relais.api;

/// The number of messages that were dropped for one reason. Listed by `GET /api/v1/drops/reasons`.
/// In a cluster, the numbers are summed over all nodes unless the request selects a `node`.
///
/// @param reason The reason: `disk-full`, `events`, `expired`, `no-member`, `node-behind`,
///   `not-authorized`, `not-recorded`, `queue-deleted`, `queue-full`, `replay-behind`,
///   `session-ended`, `slow-consumer`, `store-full`, `tenant-full`, `too-large` or `will-outdated`.
/// @param count The number of messages dropped for this reason since each node started.
/// @param recorded The number of these drops that `GET /api/v1/drops` currently lists, up to 256
///   per node.
public record DropReason(String reason, long count, int recorded) {}
