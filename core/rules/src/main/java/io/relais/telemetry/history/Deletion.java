package io.relais.telemetry.history;

import org.jspecify.annotations.Nullable;

/// Selects values of a measurement for deletion.
///
/// @param field null: all fields
/// @param belowMillis the first time after the range
public record Deletion(TagFilter tags, @Nullable String field, long fromMillis, long belowMillis) {
  /// Later than any point. Nanoseconds since 1970 fit into 64 bits until 2262.
  public static final long END_MILLIS = Long.MAX_VALUE / 1_000_000;

  /// What a deletion removes.
  ///
  /// @param points those that lose at least one value
  /// @param summaries those that have outlived their points. They are deleted whole
  /// @param fromMillis the start of the range, or of the first of these summaries if that is
  ///   earlier
  /// @param belowMillis the same for the end
  public record Extent(long points, long summaries, long fromMillis, long belowMillis) {}

  public static Deletion ofSeries(TagFilter tags) {
    return new Deletion(tags, null, 0, END_MILLIS);
  }

  public boolean isOfWholeSeries() {
    return equals(ofSeries(tags));
  }
}
