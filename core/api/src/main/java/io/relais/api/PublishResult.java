package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of `POST /api/v1/publish`.
///
/// @param matched The number of sessions with a matching subscription on all nodes, including
///   offline sessions. Each shared subscription group counts once. Always 0 for a delayed message.
/// @param acknowledged How safely the message was stored before this response: `received` (in
///   memory), `persisted` (synced to disk) or `replicated` (synced on a majority of the cluster).
/// @param missing The cluster nodes that did not respond, so `matched` may be too low. Null if all
///   nodes responded.
/// @param outcome What happens to the message: `delivered` (to at least one subscriber), `queued`,
///   `dropped` (for example with QoS 0, if all subscribers are offline), `no-subscriber` or
///   `delayed`.
/// @param missed How many of the `matched` sessions and groups get the message neither now nor
///   later, because they are offline with QoS 0, or may not read the topic. With very many
///   sessions, only a part of them is checked.
public record PublishResult(
    int matched,
    String acknowledged,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing,
    String outcome,
    int missed) {}
