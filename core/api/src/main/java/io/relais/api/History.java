package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Past values of broker metrics, for up to the last day. Returned by `GET
/// /api/v1/metrics/history`. In a cluster, the values of all nodes are combined unless the request
/// selects a `node`. For recorded values from MQTT payloads, see [Curves] instead.
///
/// @param stepSeconds The interval between points, in seconds. Relais keeps a sample every 5
///   seconds for an hour, and every 60 seconds for a day.
/// @param series One series for each requested metric, in the order of the request.
/// @param missing The names of the cluster nodes that did not respond. Null if all nodes responded.
public record History(
    int stepSeconds,
    List<Series> series,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public History {
    series = List.copyOf(series);
  }

  /// The past values of one metric.
  ///
  /// @param name The name of the counter or gauge, such as `messagesReceived`.
  /// @param points The points as `[epochMillis, value]`, oldest first. For a counter, each value is
  ///   a rate per second.
  public record Series(String name, JsonNode points) {}
}
