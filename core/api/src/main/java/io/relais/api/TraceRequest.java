package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A request to start a [Trace], which records the traffic of selected clients or topics. Accepted
/// by `POST /api/v1/traces`. Set exactly one of `clientId`, `username`, `address` and `topic`.
///
/// @param name A unique name of up to 64 letters, digits, `.`, `_` and `-`, which cannot begin with
///   `.`. Required, so it must not be null.
/// @param clientId The client ID to trace. If null or omitted, set `username`, `address` or
///   `topic`.
/// @param username The user name whose clients to trace. If null or omitted, set `clientId`,
///   `address` or `topic`.
/// @param address The IP address or range whose clients to trace, such as `10.0.0.0/8`. If null or
///   omitted, set `clientId`, `username` or `topic`.
/// @param topic A topic filter. The trace records what happens to the matching messages. If null or
///   omitted, set `clientId`, `username` or `address`.
/// @param seconds How long to record, from 1 to 86,400 seconds. If null or omitted, it is 300.
/// @param maxBytes The maximum size of the recording on each node, in bytes, from 1 KiB to 256 MiB.
///   If null or omitted, it is 16 MiB. With `store: memory`, the default and the maximum are 1 MiB.
/// @param payloadBytes How many bytes of each payload to record, up to 65,536. If null or omitted,
///   payloads are not recorded.
public record TraceRequest(
    @Nullable String name,
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String topic,
    @Nullable Integer seconds,
    @Nullable Long maxBytes,
    @Nullable Integer payloadBytes) {}
