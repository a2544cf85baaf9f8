package io.relais.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values of one field over time.
///
/// @param stepMillis the time that a point covers; 0: the points are not aggregated
/// @param upTo this node has written the messages that arrived before this time
/// @param truncated whether more series or points match than an answer can have
/// @param gaps times in the range in which this node has missed messages
/// @param aggregate that of the query
public record Curves(
    List<Curve> series,
    Instant from,
    Instant to,
    long stepMillis,
    Instant upTo,
    boolean truncated,
    List<Gap> gaps,
    @Nullable String aggregate) {
  public Curves(
      List<Curve> series,
      Instant from,
      Instant to,
      long stepMillis,
      Instant upTo,
      boolean truncated,
      List<Gap> gaps) {
    this(series, from, to, stepMillis, upTo, truncated, gaps, null);
  }

  /// @param points each `[epochMillis, value]`, oldest first. Steps without a value are left out.
  ///   With the aggregates `last`, `changes` and `none`, a value can be a string. With `changes`, a
  ///   third element `true` means that changes before the next point are omitted
  public record Curve(Map<String, String> tags, List<List<Object>> points) {}

  public record Gap(Instant from, Instant to) {}
}
