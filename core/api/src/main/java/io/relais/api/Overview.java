package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A snapshot of the metrics of a cluster or of one node. Returned by `GET /api/v1/metrics`, and
/// streamed every second by `GET /api/v1/metrics/live`.
///
/// @param time When `node` took the snapshot.
/// @param node The node that produced the snapshot.
/// @param uptimeSeconds The time since `node` started, in seconds.
/// @param counters The counters by name, such as `messagesReceived`. Each node counts since it
///   started, and a cluster reports the sum over its nodes.
/// @param gauges The current values by name, such as `heapUsedBytes`. A cluster reports the sum
///   over its nodes, or the maximum for values that cannot be added, such as percentiles, CPU usage
///   and the size of the data that is replicated to every node.
/// @param rates The increase of each counter per second, averaged over the last 5 seconds, by
///   counter name. A cluster reports the sum over its nodes.
/// @param missing The cluster nodes that did not respond, and whose metrics are therefore not
///   included. Null if all nodes responded.
public record Overview(
    Instant time,
    String node,
    long uptimeSeconds,
    Map<String, Long> counters,
    Map<String, Double> gauges,
    Map<String, Double> rates,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public Overview {
    counters = Collections.unmodifiableMap(counters);
    gauges = Collections.unmodifiableMap(gauges);
    rates = Collections.unmodifiableMap(rates);
  }
}
