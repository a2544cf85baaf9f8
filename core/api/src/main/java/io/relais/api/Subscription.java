package io.relais.api;

import org.jspecify.annotations.Nullable;

/// An MQTT subscription of a connected or offline client. Listed by `GET /api/v1/subscriptions`.
///
/// @param clientId The client ID.
/// @param filter The topic filter as the client wrote it, including a prefix such as
///   `$share/GROUP/`. If a rewrite rule applied, this is the rewritten filter.
/// @param qos The granted maximum QoS: 0, 1 or 2.
/// @param noLocal The MQTT 5 No Local option: whether the client's own messages are withheld from
///   it.
/// @param retainAsPublished The MQTT 5 Retain As Published option: whether forwarded messages keep
///   their RETAIN flag.
/// @param retainHandling The MQTT 5 Retain Handling option: 0 sends retained messages on every
///   subscribe, 1 only for a new subscription, and 2 never.
/// @param subscriptionId The MQTT 5 Subscription Identifier. Null if the subscription has none.
/// @param node The node that the client is connected to. Null if the client is offline.
public record Subscription(
    String clientId,
    String filter,
    int qos,
    boolean noLocal,
    boolean retainAsPublished,
    int retainHandling,
    @Nullable Integer subscriptionId,
    @Nullable String node) {}
