package io.relais.api;

/// The messages that one sink, bridge or webhook has set aside, because its server has refused them
/// or an operator has skipped them. Listed by `GET /api/v1/set-aside`.
///
/// @param kind The kind of destination: `sink`, `bridge` or `webhook`.
/// @param name The name for the other `set-aside` endpoints. It is `entry`, followed by `@TENANT`
///   for a tenant's webhook, or by a number like `~2` if a removed entry had the same name.
/// @param entry The name of the sink, bridge or webhook in the configuration.
/// @param configured Whether the destination is still in the configuration. If not, its messages
///   cannot be retried.
/// @param messages The number of messages.
/// @param bytes The approximate size of the messages, in bytes.
/// @param lastId No message has a higher ID. Pass it as `through` to discard only the messages that
///   were there at the time of this response.
/// @param reason The reason of the most recent refusal.
/// @param retrying Whether a retry that an operator has requested is not finished yet.
public record SetAside(
    String kind,
    String name,
    String entry,
    boolean configured,
    long messages,
    long bytes,
    long lastId,
    String reason,
    boolean retrying) {}
