package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A request to explain whether a client could connect. It needs no password. Accepted by `POST
/// /api/v1/explain/connect`.
///
/// @param clientId The client ID. If null, omitted or empty, Relais assumes an ID that the broker
///   generates.
/// @param username The user name. If null or omitted, the client is anonymous.
/// @param address The client's IPv4 or IPv6 address. If null or omitted, access rules are checked
///   for the loopback address, but address bans and `allow-local-anonymous` do not apply.
/// @param listener The name of the listener, as in `GET /api/v1/listeners`. If null or omitted,
///   Relais uses the first listener.
public record ExplainConnect(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String listener) {}
