package io.relais.plugins.history.table;

import io.relais.plugins.history.duckdb.Database;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BiConsumer;

/// Reads or deletes the stored points of a measurement at given moments. A moment is a series and a
/// timestamp.
///
/// Limits: the points of one instance take about [#BYTES_MAX] of heap at most. [#find] splits the
/// moments accordingly.
public final class StoredPoints {
  public static final long BYTES_MAX = 8 << 20;

  private static final int PER_MOMENT_MAX = 4;
  private static final int ALWAYS_READ = 2_000;

  /// @param groups the moments that have points, in the order of the table
  /// @param isComplete false if the groups omit points, because there are more than [#find] reads
  public record Found(List<StoredPoints> groups, boolean isComplete) {}

  /// The number and size of the points at one moment.
  private record Size(Moment moment, long points, long bytes, long largestBytes) {}

  public record Moment(int series, long nanos) {
    public static Moment of(Row row) {
      return new Moment(row.series().id, row.point().timeNanos());
    }
  }

  private static final String MOMENTS =
      "(SELECT unnest(?::INTEGER[]) AS s, make_timestamp_ns(unnest(?::BIGINT[])) AS t)";

  private final Database database;
  private final StoredMeasurement measurement;
  private final List<Size> sizes;
  private final List<Moment> moments;
  private final Object[] parameters;

  private StoredPoints(Database database, StoredMeasurement measurement, List<Size> sizes) {
    this.database = database;
    this.measurement = measurement;
    this.sizes = sizes;
    moments = sizes.stream().map(Size::moment).toList();
    parameters = parameters(moments);
  }

  /// Finds the stored points at the given moments, without loading their values. The limit is
  /// [#ALWAYS_READ] points, plus an allowance for each moment: [#PER_MOMENT_MAX] points and one
  /// point per field of the measurement.
  ///
  /// @param moments a non-empty collection without duplicates
  public static Found find(
      Database database, StoredMeasurement measurement, Collection<Moment> moments)
      throws SQLException {
    long limit =
        ALWAYS_READ + (PER_MOMENT_MAX + (long) measurement.fields().size()) * moments.size();
    List<Size> sizes = new ArrayList<>();
    database.each(
"""
SELECT series, epoch_ns(time), count(*), sum(bytes)::BIGINT, max(bytes)
FROM (SELECT series, time, rowid AS place, %s AS bytes FROM %s LIMIT %s)
GROUP BY series, time ORDER BY min(place)
"""
            .formatted(
                measurement.tables.valueBytes(measurement.fields()),
                pointsAt(measurement, moments),
                limit + 1),
        row ->
            sizes.add(
                new Size(
                    new Moment(row.getInt(1), row.getLong(2)),
                    row.getLong(3),
                    row.getLong(4),
                    row.getLong(5))),
        parameters(moments));
    List<StoredPoints> groups = new ArrayList<>();
    for (int from = 0, below = 0; from < sizes.size(); from = below) {
      long bytes = sizes.get(below++).bytes;
      while (below < sizes.size() && bytes + sizes.get(below).bytes <= BYTES_MAX) {
        bytes += sizes.get(below++).bytes;
      }
      groups.add(new StoredPoints(database, measurement, sizes.subList(from, below)));
    }
    return new Found(groups, sizes.stream().mapToLong(Size::points).sum() <= limit);
  }

  public List<Moment> moments() {
    return moments;
  }

  /// Whether this is a single moment whose points exceed [#BYTES_MAX]. [#read] then reads only as
  /// many of them as fit.
  public boolean isTooLarge() {
    return sizes.getFirst().bytes > BYTES_MAX;
  }

  public void read(BiConsumer<Moment, List<Point.Field>> reader) throws SQLException {
    var fields = new RowFields(measurement);
    database.each(
        "SELECT series, epoch_ns(time)%s FROM %s LIMIT %s"
            .formatted(
                fields.sql(),
                pointsAt(measurement, moments),
                isTooLarge()
                    ? BYTES_MAX / sizes.getFirst().largestBytes
                    : sizes.stream().mapToLong(Size::points).sum()),
        row -> reader.accept(new Moment(row.getInt(1), row.getLong(2)), fields.read(row, 3)),
        parameters);
  }

  /// Deletes the points and their [Spacers].
  public void delete() throws SQLException {
    database.run(
        "DELETE FROM %s USING %s WHERE abs(series) = s AND time = t AND %s"
            .formatted(measurement.tables.points(), MOMENTS, inTimeRange(measurement, moments)),
        parameters);
  }

  /// Returns a table expression with a WHERE clause, whose ranges let DuckDB skip most of the
  /// table.
  private static String pointsAt(StoredMeasurement measurement, Collection<Moment> moments) {
    IntSummaryStatistics series = moments.stream().mapToInt(Moment::series).summaryStatistics();
    return "%s SEMI JOIN %s ON series = s AND time = t WHERE %s AND series BETWEEN %s AND %s"
        .formatted(
            measurement.tables.points(),
            MOMENTS,
            inTimeRange(measurement, moments),
            series.getMin(),
            series.getMax());
  }

  private static String inTimeRange(StoredMeasurement measurement, Collection<Moment> moments) {
    LongSummaryStatistics times = moments.stream().mapToLong(Moment::nanos).summaryStatistics();
    return "%s AND time BETWEEN make_timestamp_ns(%s) AND make_timestamp_ns(%s)"
        .formatted(measurement.isOwn(), times.getMin(), times.getMax());
  }

  /// Returns the values for the placeholders of [#MOMENTS].
  private static Object[] parameters(Collection<Moment> moments) {
    var series = new StringBuilder(8 * moments.size()).append('[');
    var times = new StringBuilder(20 * moments.size()).append('[');
    String separator = "";
    for (Moment moment : moments) {
      series.append(separator).append(moment.series);
      times.append(separator).append(moment.nanos);
      separator = ",";
    }
    return new Object[] {series.append(']').toString(), times.append(']').toString()};
  }
}
