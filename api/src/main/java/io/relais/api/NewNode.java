package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A node that may join the cluster.
///
/// @param id its `node.id`
/// @param address where the other nodes reach it, as `HOST:PORT`. Optional with `cluster.discovery`
public record NewNode(@Nullable String id, @Nullable String address) {}
