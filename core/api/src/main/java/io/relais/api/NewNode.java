package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A node that may join the cluster.
///
/// @param id its `node.id`
/// @param address where the other nodes reach it, as `HOST:PORT`. Optional with `cluster.discovery`
/// @param voting false: it serves clients, but never counts for the majority. Default: true
public record NewNode(@Nullable String id, @Nullable String address, @Nullable Boolean voting) {}
