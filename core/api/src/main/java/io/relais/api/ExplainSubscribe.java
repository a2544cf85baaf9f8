package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A request to explain whether a client could subscribe, without creating the subscription.
/// Accepted by `POST /api/v1/explain/subscribe`.
///
/// @param clientId The client ID of the subscriber. If this client is connected and `username`,
///   `address` and `listener` are all omitted, Relais takes these three values from its connection.
///   If null or omitted, no particular client ID is assumed.
/// @param username The user name of the subscriber. If null or omitted, the subscriber is
///   anonymous, unless the value is taken from the connected client that `clientId` names.
/// @param address The IPv4 or IPv6 address of the subscriber. If null or omitted, Relais assumes
///   the loopback address, unless the value is taken from the connected client that `clientId`
///   names.
/// @param filter The topic filter. If null or omitted, the request is rejected.
/// @param qos The requested maximum QoS level: 0, 1 or 2. If null or omitted, the default is 0.
/// @param listener The name of the subscriber's listener. If null or omitted, Relais assumes the
///   first listener, unless the value is taken from the connected client that `clientId` names.
public record ExplainSubscribe(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String filter,
    @Nullable Integer qos,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String listener) {}
