package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.table.ColumnType;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.NumberType;
import io.relais.plugins.history.table.RowFields;
import io.relais.plugins.history.table.Spacers;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredPoints;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.rules.history.Column;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Writes the points of a database (a data rule that InfluxDB clients write to) as line protocol,
/// from which an import restores the same points. The points are in the order of the table, because
/// sorting them would need memory for all of them.
///
/// Owner: the query thread, within its transaction. Limits: it reads [StoredPoints#BYTES_MAX] at a
/// time.
final class LineExport {
  private static final long ROWS_MAX = 32_768;

  /// A larger point is written as several lines, because an import accepts lines of up to 1 MiB.
  private static final int LINE_CHARS_MAX = 256 << 10;

  private static final String SPECIAL_IN_TAGS = ", =";
  private static final String SPECIAL_IN_NAMES = ", =\"";

  private final Database database;
  private final StoredMeasurement measurement;
  private final RowFields fields;
  private final Map<String, ColumnType> types; // by field
  private final Map<Integer, StoredSeries> series = new HashMap<>(); // by ID
  private final String condition;

  LineExport(Database database, StoredMeasurement measurement, TagFilter tags, TimeRange range) {
    this.database = database;
    this.measurement = measurement;
    fields = new RowFields(measurement);
    types =
        measurement.columns(Column.Kind.NUMBER).stream()
            .collect(toMap(Column::name, measurement::numberTypes));
    measurement.series(tags).forEach(one -> series.put(one.id, one));
    condition =
        range.sql()
            + " AND "
            + (tags.tags().isEmpty()
                ? Spacers.IS_POINT
                : StoredMeasurement.isOneOf(series.values()));
  }

  /// Returns the lines without which `influx -import` reads nothing. The DDL section is empty, so
  /// that the header has only comments, and the file is also a valid body for `/write`.
  static String header(String database) {
    return "# DDL\n# DML\n# CONTEXT-DATABASE:" + database + "\n";
  }

  /// Says which of the selected points have expired and remain only as summaries, if there are any.
  Optional<String> warning() throws SQLException {
    return database.read(
        "SELECT count(*), epoch_ms(min(since)), epoch_ms(max(time)) FROM %s WHERE %s"
            .formatted(measurement.quarters(), condition),
        row ->
            !row.next() || row.getLong(1) == 0
                ? Optional.empty()
                : Optional.of(
                    "The export lacks the values from %s to %s that remain only as 15-minute summaries. A backup includes them"
                        .formatted(
                            Instant.ofEpochMilli(row.getLong(2)),
                            Instant.ofEpochMilli(row.getLong(3)))));
  }

  /// @throws UncheckedIOException if the output fails
  void writeTo(Writer output) throws SQLException {
    String table = measurement.tables.points();
    long end = database.number("SELECT max(rowid) + 1 FROM " + table, 0);
    long count = ROWS_MAX;
    var lines = new StringBuilder();
    for (long first = 0; first < end; ) {
      if (database.isCancelled()) {
        throw new SQLException("The export was cancelled");
      }
      String rows =
          "%s WHERE rowid >= %s AND rowid < %s AND %s AND %s"
              .formatted(table, first, first + count, measurement.isOwn(), condition);
      long bytes =
          database.number("SELECT sum(%s)::BIGINT FROM %s".formatted(fields.bytesSql(), rows), 0);
      if (bytes <= StoredPoints.BYTES_MAX || count == 1) {
        database.each(
            "SELECT series, epoch_ns(time)%s FROM %s".formatted(fields.sql(), rows),
            row -> {
              StoredSeries of = series.get(row.getInt(1));
              if (of != null) { // otherwise, it was deleted just now
                append(lines, of.tags(), fields.read(row, 3), row.getLong(2));
              }
              if (lines.length() > LINE_CHARS_MAX) {
                flush(lines, output);
              }
            });
        first += count;
      }
      count = Math.clamp(count * StoredPoints.BYTES_MAX * 3 / 4 / Math.max(1, bytes), 1, ROWS_MAX);
    }
    flush(lines, output);
  }

  private static void flush(StringBuilder lines, Writer output) {
    try {
      output.append(lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    lines.setLength(0);
  }

  private void append(
      StringBuilder lines, Map<String, String> tags, List<Point.Field> values, long timeNanos) {
    int start = -1; // of the unfinished line
    for (Point.Field value : values) {
      String text = value.text();
      if (start >= 0
          && lines.length() - start + (text == null ? 0 : 2 * text.length()) > LINE_CHARS_MAX) {
        lines.append(' ').append(timeNanos).append('\n');
        start = -1;
      }
      if (start < 0) {
        start = lines.length();
        appendSeriesKey(lines, tags);
        lines.append(' ');
      } else {
        lines.append(',');
      }
      escape(lines, value.name(), SPECIAL_IN_NAMES).append('=');
      appendValue(lines, value, tags.getOrDefault(Rule.MEASUREMENT_TAG, ""));
    }
    if (start >= 0) {
      lines.append(' ').append(timeNanos).append('\n');
    }
  }

  private static void appendSeriesKey(StringBuilder line, Map<String, String> tags) {
    escape(line, tags.getOrDefault(Rule.MEASUREMENT_TAG, ""), SPECIAL_IN_NAMES);
    tags.forEach(
        (key, value) -> {
          if (!key.equals(Rule.MEASUREMENT_TAG)) {
            escape(line.append(','), key, SPECIAL_IN_TAGS);
            escape(line.append('='), value, SPECIAL_IN_TAGS);
          }
        });
  }

  private void appendValue(StringBuilder line, Point.Field value, String measurementName) {
    String text = value.text();
    if (text != null) {
      escape(line.append('"'), text, "\"\\").append('"');
      return;
    }
    NumberType type = requireNonNull(types.get(value.name())).in(measurementName);
    if (type == NumberType.BOOLEAN) {
      line.append(value.number() != 0);
    } else if (type != NumberType.FLOAT || NumberType.of(value) == NumberType.LARGE_INTEGER) {
      line.append(Columns.integer(value)).append('i');
    } else {
      line.append(value.number());
    }
  }

  private static StringBuilder escape(StringBuilder line, String text, String special) {
    for (int i = 0; i < text.length(); i++) {
      if (special.indexOf(text.charAt(i)) >= 0) {
        line.append('\\');
      }
      line.append(text.charAt(i));
    }
    return line;
  }
}
