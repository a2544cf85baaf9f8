package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a node or a cluster counts and measures, at a moment.
///
/// @param node the node that answers. The time and the uptime are its own
/// @param counters since the node started
/// @param gauges as they stand
/// @param rates of the counters, each second, over the last seconds
/// @param missing nodes of the cluster that did not answer; null: none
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

  /// As in release 5b12257.
  public Overview(
      Instant time,
      String node,
      long uptimeSeconds,
      Map<String, Long> counters,
      Map<String, Double> gauges,
      Map<String, Double> rates) {
    this(time, node, uptimeSeconds, counters, gauges, rates, null);
  }
}
