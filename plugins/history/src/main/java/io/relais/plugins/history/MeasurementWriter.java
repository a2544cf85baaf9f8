package io.relais.plugins.history;

import static java.util.Objects.requireNonNull;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.telemetry.history.Column;
import io.relais.telemetry.history.Coverage;
import io.relais.telemetry.history.Curves;
import io.relais.telemetry.history.Series;
import io.relais.telemetry.history.TagFilter;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.duckdb.DuckDBAppender;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/// Writes the tables of one measurement.
///
/// `points_N` has a row for each point, in the order of arrival. The rows form chunks. When a chunk
/// is full, `minutes_N` gets a summary for each field, series and minute in it. A minute can have
/// several summaries, which queries add up. So a late point changes nothing that is already stored.
///
/// Owner: the writer of the history. After an exception, its memory may be ahead of the tables, and
/// it must not be used again.
final class MeasurementWriter {
  /// A query reads the newest chunk point by point, which takes a few milliseconds.
  static final int CHUNK_ROWS = 200_000;

  /// In one statement. A longer list needs much memory.
  private static final int DELETED_SERIES_MAX = 5_000;

  private static final TypeReference<TreeMap<String, String>> TAGS = new TypeReference<>() {};

  /// @param isLate whether its series has a point that is as new
  record Row(StoredSeries series, Point point, boolean isLate) {}

  final StoredMeasurement measurement;
  long heapBytes;
  private final Database database;
  private final Columns columns;
  private Keeping keeping;
  private long stream;
  private long offset;
  private long lastMillis;
  private int chunk;
  private long chunkRows;
  private int lastSeries;
  private long expiredBelowMillis;

  /// @param row of `relais.measurements`
  MeasurementWriter(Database database, ResultSet row) throws SQLException {
    this.database = database;
    measurement = new StoredMeasurement(row.getInt("id"), row.getString("name"));
    columns = new Columns(database, measurement, row.getString("layout"));
    long retention = row.getLong("retention_millis");
    keeping = new Keeping(retention, Math.max(retention, row.getLong("millis")), false);
    stream = row.getLong("stream");
    offset = row.getLong("stream_offset");
    lastMillis = row.getLong("last_millis");
    chunk = row.getInt("chunk");
    chunkRows = row.getLong("chunk_rows");
  }

  /// Reads the series. Their latest values were stored when the last chunk was full, and the newest
  /// chunk has the rest.
  void load() throws SQLException {
    Map<Integer, StoredSeries> byId = new HashMap<>();
    database.each(
        "SELECT id, tags FROM relais.series WHERE measurement = ?",
        row -> {
          var series =
              new StoredSeries(
                  row.getInt(1), Series.key(JsonMapper.shared().readValue(row.getString(2), TAGS)));
          byId.put(series.id, series);
          measurement.series.put(series.key(), series);
          lastSeries = Math.max(lastSeries, series.id);
        },
        measurement.id);
    for (Column column : measurement.fields()) {
      String newest =
          column.kind() == Column.Kind.TEXT
              ? "0, arg_max(left(%s, %s), time)"
                  .formatted(Columns.sql(column), StoredSeries.TEXT_CHARS_MAX)
              : "arg_max(%s, time), NULL".formatted(Columns.sql(column));
      database.each(
          """
       SELECT series, time_nanos, number, text FROM relais.latest WHERE measurement = ? AND slot = ?
       UNION ALL
       SELECT series, epoch_ns(max(time)), %s FROM %s WHERE chunk = ? AND %s IS NOT NULL GROUP BY series
       """
              .formatted(newest, measurement.points(), Columns.sql(column)),
          row ->
              requireNonNull(byId.get(row.getInt(1)))
                  .see(column, row.getLong(2), row.getDouble(3), row.getString(4), Long.MAX_VALUE),
          measurement.id,
          column.slot(),
          chunk);
    }
    countHeap();
  }

  long offset(long ofStream) {
    return stream == ofStream ? offset : 0;
  }

  Coverage.Part coverage() throws SQLException {
    List<Curves.Gap> gaps = new ArrayList<>();
    database.each(
        "SELECT from_millis, to_millis FROM relais.gaps WHERE measurement = ?",
        row -> gaps.add(new Curves.Gap(row.getLong(1), row.getLong(2))),
        measurement.id);
    return new Coverage.Part(stream, offset, gaps);
  }

  void setRetention(Keeping next) throws SQLException {
    if (!next.equals(keeping)) {
      database.inTransaction(
          () -> {
            database.run(
                "UPDATE relais.measurements SET retention_millis = ? WHERE id = ?",
                next.pointMillis(),
                measurement.id);
            database.run(
                "DELETE FROM relais.summary_retentions WHERE measurement = ?", measurement.id);
            if (next.summaryMillis() > next.pointMillis()) {
              database.run(
                  "INSERT INTO relais.summary_retentions VALUES (?, ?)",
                  measurement.id,
                  next.summaryMillis());
            }
          });
      keeping = next;
    }
  }

  /// Stores the points and the offset in one transaction.
  void write(Batch batch, long nowMillis, Room room, Sink.Rejections rejections)
      throws SQLException {
    long oldestNanos =
        TimeUnit.MILLISECONDS.toNanos(oldestMillis(nowMillis, keeping.summaryMillis()));
    List<Point> points =
        batch.points().stream().filter(point -> point.timeNanos() >= oldestNanos).toList();
    if (points.size() < batch.points().size()) {
      rejections.add(
          batch.points().size() - points.size(), "The time of a point is older than the retention");
    }
    columns.widen(points, room);
    List<StoredSeries> added = new ArrayList<>();
    List<Row> admitted = new ArrayList<>(points.size());
    for (Point point : points) {
      String problem =
          admit(
              point,
              TimeUnit.MILLISECONDS.toNanos(batch.lastMillis() + 60_000),
              room,
              added,
              admitted);
      if (problem != null) {
        rejections.add(1, problem);
      }
    }
    List<Row> rows =
        new Repeats(columns, keeping.repeatsValues()).without(admitted, database, measurement);
    database.inTransaction(
        () -> {
          appendSeries(added);
          appendPoints(rows);
          if (batch.firstOffset() > offset(batch.stream())) {
            noteGap(batch.firstMillis());
          }
          database.run(
              "UPDATE relais.measurements SET stream = ?, stream_offset = ?, last_millis = ?, chunk_rows = ? WHERE id = ?",
              batch.stream(),
              batch.nextOffset(),
              batch.lastMillis(),
              chunkRows + rows.size(),
              measurement.id);
        });
    stream = batch.stream();
    offset = batch.nextOffset();
    lastMillis = batch.lastMillis();
    chunkRows += rows.size();
  }

  /// Finds or creates the series of a point, and updates its latest values.
  ///
  /// @return why the point or one of its fields is left out; null: nothing is
  private @Nullable String admit(
      Point point, long futureNanos, Room room, List<StoredSeries> added, List<Row> rows) {
    String key = Series.key(point.tags());
    StoredSeries known = measurement.series.get(key);
    if (known == null && room.series <= 0) {
      return "The history has too many series for a new one (telemetry.history.series)";
    }
    if (known == null && !columns.hasTags(point)) {
      return "The measurement has too many different tags for a new one";
    }
    StoredSeries series = known == null ? new StoredSeries(lastSeries + 1, key) : known;
    long grown = known == null ? series.heapBytes() : 0;
    String problem = null;
    boolean hasValue = false;
    boolean isLate = series.reaches(point.timeNanos());
    for (Point.Field field : point.fields()) {
      Column column = columns.of(field);
      if (column == null) {
        problem =
            "There are too many fields to add '" + field.name() + "'; choose fields in the rule";
      } else if (room.heapBytes <= 0 && !series.has(column)) {
        problem = "The heap is too small for more series (-Xmx in RELAIS_JVM_OPTIONS)";
      } else {
        grown += series.see(column, point.timeNanos(), field.number(), field.text(), futureNanos);
        hasValue = true;
      }
    }
    if (hasValue) {
      rows.add(new Row(series, point, isLate));
      heapBytes += grown;
      room.heapBytes -= grown;
      if (known == null) {
        measurement.series.put(key, series);
        added.add(series);
        lastSeries++;
        room.series--;
      }
    }
    return problem;
  }

  private void appendSeries(List<StoredSeries> added) throws SQLException {
    if (added.isEmpty()) {
      return;
    }
    try (DuckDBAppender to = database.appender("series")) {
      for (StoredSeries series : added) {
        to.beginRow()
            .append(measurement.id)
            .append(series.id)
            .append(JsonMapper.shared().writeValueAsString(series.tags()))
            .endRow();
      }
      to.flush(); // unlike close, this reports failures
    }
  }

  private void appendPoints(List<Row> rows) throws SQLException {
    List<Column> fields = measurement.fields();
    Point.@Nullable Field[] bySlot = new Point.Field[Columns.FIELDS_MAX + Columns.TAGS_MAX];
    try (DuckDBAppender to = database.appender("points_" + measurement.id)) {
      for (Row row : rows) {
        for (Point.Field field : row.point.fields()) {
          Column column = columns.of(field);
          if (column != null && row.series.has(column)) {
            bySlot[column.slot()] = field;
          }
        }
        to.beginRow().appendEpochNanos(row.point.timeNanos()).append(row.series.id).append(chunk);
        for (Column column : fields) {
          Point.Field field = bySlot[column.slot()];
          bySlot[column.slot()] = null;
          if (field == null) {
            to.appendNull();
          } else if (columns.isInteger(column)) {
            to.append(Columns.integer(field));
          } else if (field.text() == null) {
            to.append(field.number());
          } else {
            to.append(field.text());
          }
        }
        to.endRow();
      }
      to.flush();
    }
  }

  private void noteGap(long untilMillis) throws SQLException {
    database.run(
        "INSERT INTO relais.gaps VALUES (?, ?, ?)", measurement.id, lastMillis, untilMillis);
  }

  /// Summarizes the newest chunk if it is full. The summaries are sorted, so that a query for one
  /// series can skip most of them.
  void summarize() throws SQLException {
    if (chunkRows < CHUNK_ROWS) {
      return;
    }
    database.inTransaction(
        () -> {
          for (Column column : measurement.columns(Column.Kind.NUMBER)) {
            // A value that equals the last one is left out, so a minute with one point is small.
            database.run(
                """
        INSERT INTO %s
        SELECT %s, series, max(time), count(*), arg_max(v, time) AS newest,
          nullif(sum(v), newest), nullif(min(v), newest), nullif(max(v), newest)
        FROM (SELECT series, time, %s AS v FROM %s WHERE chunk = ?)
        WHERE v IS NOT NULL GROUP BY series, epoch_ns(time) // 60000000000 ORDER BY 2, 3
        """
                    .formatted(
                        measurement.minutes(),
                        column.slot(),
                        Columns.sql(column),
                        measurement.points()),
                chunk);
          }
          storeLatest();
          database.run(
              "UPDATE relais.measurements SET chunk = ?, chunk_rows = 0 WHERE id = ?",
              chunk + 1,
              measurement.id);
        });
    chunk++;
    chunkRows = 0;
  }

  private void storeLatest() throws SQLException {
    database.run("DELETE FROM relais.latest WHERE measurement = ?", measurement.id);
    try (DuckDBAppender to = database.appender("latest")) {
      for (StoredSeries series : measurement.series.values()) {
        for (Series.Value value : series.values()) {
          to.beginRow().append(measurement.id).append(series.id).append(value.column().slot());
          to.append(value.timeNanos()).append(value.number()).append(value.text()).endRow();
        }
      }
      to.flush();
    }
  }

  /// The start of a minute, so that summaries and points expire together.
  private static long oldestMillis(long nowMillis, long retentionMillis) {
    return Math.max(0, nowMillis - retentionMillis) / 60_000 * 60_000;
  }

  /// Deletes points that are older than the retention: once an hour, or more often if the retention
  /// is short.
  void expire(long nowMillis) throws SQLException {
    long oldest = oldestMillis(nowMillis, keeping.pointMillis());
    if (Math.abs(oldest - expiredBelowMillis)
        < Math.clamp(keeping.pointMillis() / 10, 1, TimeUnit.HOURS.toMillis(1))) {
      return;
    }
    expiredBelowMillis = oldest;
    long oldestSummary = oldestMillis(nowMillis, keeping.summaryMillis());
    long oldestNanos = TimeUnit.MILLISECONDS.toNanos(oldestSummary);
    List<StoredSeries> ended = new ArrayList<>();
    for (StoredSeries series : measurement.series.values()) {
      if (series.forgetBefore(TimeUnit.MILLISECONDS.toNanos(oldest), oldestNanos)
          && series.values().isEmpty()) {
        ended.add(series);
      }
    }
    if (oldestSummary < oldest) {
      database.inTransaction(
          () -> {
            Quarters.add(database, measurement, oldest);
            storeLatest(); // the newest chunk may lose them
            deletePoints("time < " + Database.time(oldest));
          });
    }
    delete(ended, "time < " + Database.time(oldestSummary), "time_nanos < " + oldestNanos);
    database.run(
        "DELETE FROM relais.gaps WHERE measurement = ? AND to_millis < ?",
        measurement.id,
        oldestSummary);
  }

  /// The offset stays, so that deleted points do not come back from the stream.
  ///
  /// @return how many series it has deleted
  int delete(TagFilter filter) throws SQLException {
    List<StoredSeries> chosen =
        measurement.series.values().stream().filter(filter::matches).toList();
    String all = Boolean.toString(filter.tags().isEmpty());
    delete(chosen, all, all);
    return chosen.size();
  }

  /// Deletes these series, and the rows of others that meet a condition.
  private void delete(List<StoredSeries> ended, String ofPoints, String ofLatest)
      throws SQLException {
    database.inTransaction(
        () -> {
          deleteRows(ofPoints, ofLatest);
          for (int from = 0; from < ended.size(); from += DELETED_SERIES_MAX) {
            String ids =
                StoredMeasurement.ids(
                    ended.subList(from, Math.min(ended.size(), from + DELETED_SERIES_MAX)));
            deleteRows("series IN " + ids, "series IN " + ids);
            database.run(
                "DELETE FROM relais.series WHERE measurement = ? AND id IN " + ids, measurement.id);
          }
        });
    ended.forEach(series -> measurement.series.remove(series.key()));
    columns.narrow();
    countHeap();
  }

  private void deletePoints(String condition) throws SQLException {
    database.run("DELETE FROM " + measurement.points() + " WHERE " + condition);
    database.run("DELETE FROM " + measurement.minutes() + " WHERE " + condition);
  }

  private void deleteRows(String ofPoints, String ofLatest) throws SQLException {
    deletePoints(ofPoints);
    database.run("DELETE FROM " + measurement.quarters() + " WHERE " + ofPoints);
    database.run("DELETE FROM relais.latest WHERE measurement = ? AND " + ofLatest, measurement.id);
  }

  private void countHeap() {
    heapBytes = measurement.series.values().stream().mapToLong(StoredSeries::heapBytes).sum();
  }
}
