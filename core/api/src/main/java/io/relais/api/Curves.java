package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values of one field over time, from the history, with one curve per time series. Returned by
/// `GET /api/v1/history/query`.
///
/// @param series The curves of the matching series. A response has up to 100 series and 100,000
///   points.
/// @param from The start of the queried time range, inclusive.
/// @param to The end of the queried time range, exclusive.
/// @param stepMillis The aggregation interval, in milliseconds. 0 if the points are not aggregated.
/// @param upTo The time up to which the responding node's history is complete. All messages that
///   arrived earlier have been written, except for those in `gaps`.
/// @param truncated Whether more series or points match than fit in the response.
/// @param gaps The periods within the queried time range for which the responding node's history is
///   incomplete, because it did not store all messages that arrived then. If the points bring their
///   own times, later periods are listed too.
/// @param aggregate The aggregate function of the query: `mean`, `time-weighted-mean`, `min`,
///   `max`, `last`, `count`, `sum`, `increase`, `p1` to `p99`, `changes` or `none`.
/// @param warning Why points may be missing from this result, for example because the node is still
///   copying the history. Null if no such reason is known.
public record Curves(
    List<Curve> series,
    Instant from,
    Instant to,
    long stepMillis,
    Instant upTo,
    boolean truncated,
    List<Gap> gaps,
    String aggregate,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String warning) {

  /// The values of one series over time.
  ///
  /// @param tags The tag values that identify the series, by tag name.
  /// @param points The points as `[epochMillis, value]`, oldest first. Aggregation intervals
  ///   without a value are omitted. With the `last`, `changes` and `none` aggregates, a value can
  ///   be a string. With `changes`, a point has a third element `true` if the value changed again
  ///   before the next listed point, and the response omits those changes.
  public record Curve(Map<String, String> tags, List<List<Object>> points) {}

  /// A period for which a node's history is incomplete: messages arrived at the broker during this
  /// period, but this history did not store all of them.
  ///
  /// @param from The start of the period, as an arrival time at the broker rather than a timestamp
  ///   from a payload.
  /// @param to The end of the period, as an arrival time at the broker rather than a timestamp from
  ///   a payload.
  public record Gap(Instant from, Instant to) {}
}
