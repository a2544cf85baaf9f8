package io.relais.api;

/// The number of messages that were dropped for one reason. Listed by `GET /api/v1/drops/reasons`.
/// In a cluster, the numbers are summed over all nodes unless the request selects a `node`.
///
/// @param reason Why the messages were dropped: `disk-full`, `events` (too many `$events` messages
///   were waiting), `expired`, `no-member` (a shared subscription had no member to receive the
///   message), `no-room` (a queue, a backlog or a stream holds four times the room that is left),
///   `node-behind` (another cluster node could not accept the message), `not-authorized`,
///   `not-recorded` (the message was delivered, but could not be stored for a data rule or a replay
///   stream), `queue-deleted`, `queue-full`, `replay-behind` (the message was deleted before a
///   `$replay` subscriber reached it), `session-ended`, `slow-consumer`, `store-full`,
///   `tenant-full` (a tenant reached its storage limit), `too-large` or `will-outdated` (a delayed
///   will would have replaced a newer retained message).
/// @param count The number of messages dropped for this reason since each node started.
/// @param recorded The number of these drops that `GET /api/v1/drops` currently lists, up to 256
///   per node.
public record DropReason(String reason, long count, int recorded) {}
