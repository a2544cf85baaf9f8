package io.relais.plugins.history.retention;

/// The settings of a data rule that apply to its measurement.
///
/// @param summaryMillis how long the 15-minute aggregates of points are kept, which is at least as
///   long as the points
/// @param repeatsValues whether the data rule can split one payload into several points.
///   `DuplicatePointFilter` then compares individual values instead of whole points
public record RetentionPolicy(
    long pointMillis, long summaryMillis, boolean repeatsValues, boolean isDatabase) {
  boolean isShorterThan(RetentionPolicy other) {
    return pointMillis < other.pointMillis || summaryMillis < other.summaryMillis;
  }

  boolean hasLastingSummaries() {
    return summaryMillis > pointMillis;
  }
}
