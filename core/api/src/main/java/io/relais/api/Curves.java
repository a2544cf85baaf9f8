package io.relais.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The values of one field over time.
///
/// @param stepMillis the time that a point covers; 0: the points are not aggregated
/// @param upTo this node has written the messages that arrived before this time
/// @param truncated whether more series or points match than an answer can have
/// @param gaps times in the range in which this node has missed messages
public record Curves(
    List<Curve> series,
    Instant from,
    Instant to,
    long stepMillis,
    Instant upTo,
    boolean truncated,
    List<Gap> gaps) {
  /// @param points each `[epochMillis, value]`, oldest first. Steps without a value are left out.
  ///   With the aggregates `last` and `none`, a value can be a text
  public record Curve(Map<String, String> tags, List<List<Object>> points) {}

  public record Gap(Instant from, Instant to) {}
}
