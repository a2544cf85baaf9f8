package io.relais.rules.history;

import io.relais.spi.Point;
import org.jspecify.annotations.Nullable;

/// Predicts whether the node's history can store the points of one InfluxDB write request. The
/// check remembers the series and fields that the accepted points add, so that they count when
/// later points are checked. This interface is internal.
///
/// Owner: the thread of the request.
public interface WriteCheck {
  /// @return why the history would reject the point or one of its fields, or null if the point is
  ///   accepted
  @Nullable String check(Point point);

  /// Whether a point that passed this check adds a series, or adds a field to a series. The checks
  /// of other write requests see the addition only after the point has been stored.
  boolean hasGrown();
}
