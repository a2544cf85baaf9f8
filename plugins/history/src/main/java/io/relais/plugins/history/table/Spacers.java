package io.relais.plugins.history.table;

import io.relais.spi.Point;

/// Rows without values that follow a large point in the points table. DuckDB reads and rewrites
/// 2,048 rows at a time, whatever their size, so it could not checkpoint a table with a few hundred
/// large points in a row. With spacers, those rows hold about 4 MiB plus one point.
///
/// A spacer has the time of its point, and the negated ID of the point's series. So no query finds
/// it, and it expires with its point.
public final class Spacers {
  /// An SQL condition for the rows that are spacers.
  public static final String IS_SPACER = "series < 0";

  /// An SQL condition for the rows that are points.
  public static final String IS_POINT = "series > 0";

  private static final int ROW_BYTES = 2_048;

  private Spacers() {}

  /// Returns how many spacers must follow a point.
  public static int after(Point point) {
    long bytes = 0;
    for (Point.Field field : point.fields()) {
      bytes += Double.BYTES + (field.text() == null ? 0L : field.text().length());
    }
    return (int) (bytes / ROW_BYTES);
  }
}
