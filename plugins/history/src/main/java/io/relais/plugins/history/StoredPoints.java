package io.relais.plugins.history;

import io.relais.plugins.history.MeasurementWriter.Row;
import io.relais.spi.Point;
import io.relais.telemetry.history.Column;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// The points that a measurement has stored at some moments.
final class StoredPoints {
  private static final int PER_MOMENT_MAX = 4;
  private static final int ALWAYS_READ = 2_000;

  record Moment(int series, long nanos) {
    static Moment of(Row row) {
      return new Moment(row.series().id, row.point().timeNanos());
    }
  }

  private static final String MOMENTS =
      "(SELECT unnest(?::INTEGER[]) AS s, make_timestamp_ns(unnest(?::BIGINT[])) AS t)";

  private final Database database;
  private final StoredMeasurement measurement;
  private final List<Integer> series;
  private final List<Long> times;

  /// @param moments at least one, and none twice
  StoredPoints(Database database, StoredMeasurement measurement, List<Moment> moments) {
    this.database = database;
    this.measurement = measurement;
    series = moments.stream().map(Moment::series).toList();
    times = moments.stream().map(Moment::nanos).toList();
  }

  /// Reads [#PER_MOMENT_MAX] points for each moment, and one more for each field.
  ///
  /// @return false if there are more
  boolean read(BiConsumer<Moment, List<Point.Field>> reader) throws SQLException {
    List<Column> fields = measurement.fields();
    int limit = ALWAYS_READ + (PER_MOMENT_MAX + fields.size()) * times.size();
    return database.read(
        "SELECT series, epoch_ns(time), %s FROM %s SEMI JOIN %s ON series = s AND time = t WHERE %s LIMIT %s"
            .formatted(
                fields.stream().map(Columns::sql).collect(Collectors.joining(", ")),
                measurement.points(),
                MOMENTS,
                range(),
                limit + 1),
        rows -> {
          for (int count = 0; rows.next(); count++) {
            if (count == limit) {
              return false;
            }
            reader.accept(new Moment(rows.getInt(1), rows.getLong(2)), values(rows, fields));
          }
          return true;
        },
        series.toString(),
        times.toString());
  }

  private static List<Point.Field> values(ResultSet row, List<Column> fields) throws SQLException {
    List<Point.Field> values = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      String name = fields.get(i).name();
      switch (row.getObject(i + 3)) {
        case null -> {}
        case Long integer -> values.add(Point.Field.ofInteger(name, integer));
        case Double number -> values.add(Point.Field.of(name, number));
        case Object text -> values.add(Point.Field.of(name, text.toString()));
      }
    }
    return values;
  }

  void delete() throws SQLException {
    database.run(
        "DELETE FROM %s USING %s WHERE %s AND series = s AND time = t AND %s"
            .formatted(measurement.tables.points(), MOMENTS, measurement.isOwn(), range()),
        series.toString(),
        times.toString());
  }

  /// Lets the database skip most of the table.
  private String range() {
    return "time BETWEEN make_timestamp_ns(%s) AND make_timestamp_ns(%s)"
        .formatted(Collections.min(times), Collections.max(times));
  }
}
