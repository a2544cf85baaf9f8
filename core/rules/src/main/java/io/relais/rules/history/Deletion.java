package io.relais.rules.history;

import org.jspecify.annotations.Nullable;

/// Selects values of a measurement for deletion.
///
/// @param field the field to delete, or null for all fields
/// @param belowMillis the end of the time range, exclusive
public record Deletion(TagFilter tags, @Nullable String field, long fromMillis, long belowMillis) {
  /// A time later than any point. Nanoseconds since 1970 fit into 64 bits only until 2262.
  public static final long END_MILLIS = Long.MAX_VALUE / 1_000_000;

  /// What a deletion removes. After points have expired, their values may remain as summaries
  /// (15-minute aggregates). A summary cannot be deleted in part, so the deleted time range can be
  /// wider than requested.
  ///
  /// @param points the number of points that lose at least one value
  /// @param summaries the number of deleted summaries whose points have already expired
  /// @param fromMillis the start of the requested range, or the start of the first deleted summary
  ///   if that is earlier
  /// @param belowMillis the end of the requested range, or the end of the last deleted summary if
  ///   that is later
  public record Extent(long points, long summaries, long fromMillis, long belowMillis) {}

  public static Deletion ofSeries(TagFilter tags) {
    return new Deletion(tags, null, 0, END_MILLIS);
  }

  public boolean isOfWholeSeries() {
    return equals(ofSeries(tags));
  }
}
