package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// The status of the current or most recent rebalancing, which moves clients to cluster nodes with
/// fewer clients. Returned by `GET /api/v1/cluster/rebalance` and `POST /api/v1/cluster/rebalance`.
///
/// @param running Whether rebalancing is in progress.
/// @param sent The number of clients that this rebalancing has disconnected so far in order to move
///   them.
/// @param problem Why rebalancing ended before the nodes were balanced, or a note that no
///   rebalancing has been started on the current cluster leader. Null if rebalancing is still
///   running or has succeeded.
/// @param lost The number of moved clients that failed to reconnect, if that failure stopped the
///   rebalancing. Null if rebalancing has not stopped for that reason.
public record Rebalance(
    boolean running,
    int sent,
    @Nullable String problem,
    @JsonInclude(NON_NULL) @Nullable Integer lost) {}
