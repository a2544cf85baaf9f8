package io.relais.plugins.history.table;

import io.relais.spi.Point;
import java.util.List;

/// A point that is about to be written, with the series that it belongs to.
///
/// @param isLate whether the series already has a point with the same or a later time
public record Row(StoredSeries series, Point point, boolean isLate) {
  public Row with(List<Point.Field> fields) {
    return new Row(series, new Point(point.timeNanos(), point.tags(), fields), isLate);
  }
}
