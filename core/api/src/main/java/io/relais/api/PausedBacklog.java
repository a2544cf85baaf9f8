package io.relais.api;

import org.jspecify.annotations.Nullable;

/// Messages that Relais keeps for something that is no longer in the configuration. Delivery
/// resumes when the name returns. Listed by `GET /api/v1/backlogs`.
///
/// @param kind What the messages were collected for: `rule`, `bridge`, `queue`, `stream` or
///   `webhook`.
/// @param name The name that the rule, bridge, queue, stream or webhook had in the configuration.
/// @param destination For a rule, the sink that the messages wait for, `history` or `republish`.
///   Null for other kinds.
/// @param filter For a queue, its topic filter. Null for other kinds.
/// @param messages The number of messages.
/// @param bytes The approximate size of the messages, in bytes.
public record PausedBacklog(
    String kind,
    String name,
    @Nullable String destination,
    @Nullable String filter,
    long messages,
    long bytes) {}
