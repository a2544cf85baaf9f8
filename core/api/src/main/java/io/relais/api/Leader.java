package io.relais.api;

import org.jspecify.annotations.Nullable;

/// The leader of a cluster. In a request to `POST /api/v1/cluster/transfer`, it names the desired
/// leader. In the response, it names the new leader.
///
/// @param node The ID of the node. If null or omitted in a request, Relais chooses another node
///   that is ready. Never null in a response.
public record Leader(@Nullable String node) {}
