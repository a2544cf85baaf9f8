package io.relais.plugins.history.table;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.Database;
import io.relais.spi.Point;
import io.relais.telemetry.history.Column;
import io.relais.telemetry.history.ValueType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads or deletes the stored points of a measurement at given moments. A moment is a series and a
/// timestamp.
public final class StoredPoints {
  private static final int PER_MOMENT_MAX = 4;
  private static final int ALWAYS_READ = 2_000;

  public record Moment(int series, long nanos) {
    public static Moment of(Row row) {
      return new Moment(row.series().id, row.point().timeNanos());
    }
  }

  private static final String MOMENTS =
      "(SELECT unnest(?::INTEGER[]) AS s, make_timestamp_ns(unnest(?::BIGINT[])) AS t)";

  private final Database database;
  private final StoredMeasurement measurement;
  private final List<Integer> series;
  private final List<Long> times;

  /// @param moments a non-empty list without duplicates
  public StoredPoints(Database database, StoredMeasurement measurement, List<Moment> moments) {
    this.database = database;
    this.measurement = measurement;
    series = moments.stream().map(Moment::series).toList();
    times = moments.stream().map(Moment::nanos).toList();
  }

  /// Reads the stored points that have the given series and timestamps. The limit is [#ALWAYS_READ]
  /// points, plus an allowance for each pair of series and timestamp: [#PER_MOMENT_MAX] points and
  /// one point per field of the measurement.
  ///
  /// @return false if there are more points than the limit
  public boolean read(BiConsumer<Moment, List<Point.Field>> reader) throws SQLException {
    Tables tables = measurement.tables;
    List<Column> fields = measurement.fields();
    List<Column> inColumns = fields.stream().filter(field -> !tables.isMapped(field)).toList();
    Map<Integer, Column> bySlot =
        fields.stream().collect(Collectors.toMap(Column::slot, field -> field));
    int limit = ALWAYS_READ + (PER_MOMENT_MAX + fields.size()) * times.size();
    return database.read(
        "SELECT series, epoch_ns(time)%s%s FROM %s SEMI JOIN %s ON series = s AND time = t WHERE %s LIMIT %s"
            .formatted(
                inColumns.stream()
                    .map(field -> ", " + tables.column(field, isInteger(field)))
                    .collect(joining()),
                tables.hasMaps() ? ", " + FieldMaps.NAMES : "",
                tables.points(),
                MOMENTS,
                range(),
                limit + 1),
        rows -> {
          for (int count = 0; rows.next(); count++) {
            if (count == limit) {
              return false;
            }
            List<Point.Field> values = new ArrayList<>();
            for (int i = 0; i < inColumns.size(); i++) {
              add(values, inColumns.get(i), rows.getObject(i + 3));
            }
            if (tables.hasMaps()) {
              FieldMaps.read(rows, inColumns.size() + 3)
                  .forEach((slot, value) -> add(values, requireNonNull(bySlot.get(slot)), value));
            }
            reader.accept(new Moment(rows.getInt(1), rows.getLong(2)), values);
          }
          return true;
        },
        series.toString(),
        times.toString());
  }

  private boolean isInteger(Column field) {
    return measurement.typeOf(field) == ValueType.INTEGER;
  }

  private void add(List<Point.Field> values, Column field, @Nullable Object value) {
    if (value instanceof Number number) {
      values.add(
          isInteger(field)
              ? Point.Field.ofInteger(field.name(), number.longValue())
              : Point.Field.of(field.name(), number.doubleValue()));
    } else if (value != null) {
      values.add(Point.Field.of(field.name(), value.toString()));
    }
  }

  public void delete() throws SQLException {
    database.run(
        "DELETE FROM %s USING %s WHERE series = s AND time = t AND %s"
            .formatted(measurement.tables.points(), MOMENTS, range()),
        series.toString(),
        times.toString());
  }

  /// Returns an SQL condition that selects the measurement's rows, and lets DuckDB skip most of the
  /// table.
  private String range() {
    return "%s AND time BETWEEN make_timestamp_ns(%s) AND make_timestamp_ns(%s) AND series BETWEEN %s AND %s"
        .formatted(
            measurement.isOwn(),
            Collections.min(times),
            Collections.max(times),
            Collections.min(series),
            Collections.max(series));
  }
}
