package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A node that is allowed to join the cluster. Accepted and returned by `POST /api/v1/nodes`.
///
/// @param id The node's `node.id` setting: 1 to 64 letters, digits, `-`, `_` and `.`. Required, so
///   it must not be null.
/// @param address The address at which the other nodes reach the node, as `HOST:PORT`. If null or
///   omitted, Relais finds the address through `cluster.discovery`, which must then be configured.
/// @param voting Whether the node votes. A non-voting node serves clients, but never counts towards
///   the majority. If null or omitted, the node votes.
public record NewNode(@Nullable String id, @Nullable String address, @Nullable Boolean voting) {}
