package io.relais.api;

import org.jspecify.annotations.Nullable;

/// The leader of a cluster.
///
/// @param node its name. Left out in a request: any other node that is ready
public record Leader(@Nullable String node) {}
