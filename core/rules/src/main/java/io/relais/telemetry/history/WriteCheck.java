package io.relais.telemetry.history;

import io.relais.spi.Point;
import org.jspecify.annotations.Nullable;

/// Predicts whether the history can store the points of one InfluxDB write request. It remembers
/// the series and fields that the accepted points add, so that they count when later points are
/// checked. This interface is internal.
///
/// Owner: the thread of the request.
public interface WriteCheck {
  /// @return why the history would reject the point or one of its fields, or null if the point is
  ///   accepted
  @Nullable String check(Point point);

  /// Whether an accepted point adds a series, or adds a field to a series. The checks of other
  /// requests see the addition only after the history has stored the point.
  boolean hasGrown();
}
