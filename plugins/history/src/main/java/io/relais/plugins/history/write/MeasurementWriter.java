package io.relais.plugins.history.write;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.retention.Expiry;
import io.relais.plugins.history.retention.Retention;
import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.retention.RetentionPolicy;
import io.relais.plugins.history.summary.Quarters;
import io.relais.plugins.history.summary.SummaryCache;
import io.relais.plugins.history.table.CardinalityBudget;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.FieldMaps;
import io.relais.plugins.history.table.LatestValues;
import io.relais.plugins.history.table.MinuteSummaries;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.Spacers;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredPoints;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.plugins.history.table.Tables;
import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import io.relais.rules.rule.Arrival;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.duckdb.DuckDBAppender;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/// Writes the tables of one measurement.
///
/// `points_N` has one row per point, in order of arrival, and [Spacers] after large points. The
/// rows are grouped into chunks. When a chunk is full, the latest values are stored, so only the
/// newest chunk has to be read at startup. The [ChunkSorter] may reorder full chunks.
///
/// Owner: the history's writer. After an exception, the in-memory state may be ahead of the tables,
/// so the object must not be used again.
public final class MeasurementWriter {
  public static final int CHUNK_ROWS = 200_000;

  /// Arrival times can be out of order by this much without a clock step, because event loops and
  /// nodes stamp them independently.
  private static final long DISORDER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final TypeReference<TreeMap<String, String>> TAGS = new TypeReference<>() {};

  public final StoredMeasurement measurement;
  public final Retention retention;
  final LatestValues latest;
  final SummaryCache cache;
  public final Expiry expiry;
  private final Database database;
  private final Columns columns;
  private final ChunkSorter sorter;
  private long stream;
  private long offset;
  private long lastMillis;
  private int chunk;
  private long chunkRows;
  private int lastSeries;
  private boolean hasEarlierLatest; // a latest value has replaced one with a clearly later time

  /// @param row a row of `relais.measurements`
  MeasurementWriter(Database database, ResultSet row, Tables tables) throws SQLException {
    this.database = database;
    measurement = new StoredMeasurement(row.getInt("id"), row.getString("name"), tables);
    columns = new Columns(database, measurement, row.getString("layout"));
    retention = new Retention(database, row);
    latest = new LatestValues(database, measurement);
    cache = new SummaryCache(database, measurement);
    sorter = new ChunkSorter(database, measurement);
    expiry = new Expiry(database, measurement, retention, latest, cache, this::removeEmptySeries);
    measurement.hasOwnTimes = row.getBoolean("has_own_times");
    stream = row.getLong("stream");
    offset = row.getLong("stream_offset");
    lastMillis = row.getLong("last_millis");
    chunk = row.getInt("chunk");
    chunkRows = row.getLong("chunk_rows");
  }

  /// Adds a series that was read from the database.
  StoredSeries load(int id, String tags) {
    var series = new StoredSeries(id, Series.key(JsonMapper.shared().readValue(tags, TAGS)));
    measurement.add(series);
    lastSeries = Math.max(lastSeries, id);
    return series;
  }

  public long offset(long ofStream) {
    return stream == ofStream ? offset : 0;
  }

  public void setRetention(RetentionPolicy next, RetentionClock clock) throws SQLException {
    retention.change(next, clock.latestMillis(), !measurement.series.isEmpty());
  }

  /// The series and rows that a batch adds. The columns that they need already exist.
  public record Admitted(
      MeasurementWriter writer, Batch batch, List<StoredSeries> added, List<Row> rows) {
    /// @param others the rows to store instead, or null to store no points
    Admitted with(@Nullable List<Row> others) {
      return new Admitted(writer, batch, added, others == null ? List.of() : others);
    }
  }

  /// Checks a batch against the retention and the limits, and updates the in-memory state. The
  /// caller must then call [#store].
  public Admitted admit(
      Batch batch, RetentionClock clock, CardinalityBudget room, Sink.Rejections rejections)
      throws SQLException {
    long oldestNanos =
        TimeUnit.MILLISECONDS.toNanos(
            oldestMillis(clock.millis(), retention.current().summaryMillis()));
    List<Point> points =
        batch.points().stream().filter(point -> point.timeNanos() >= oldestNanos).toList();
    if (points.size() < batch.points().size()) {
      rejections.add(
          batch.points().size() - points.size(), "A point is older than the retention period");
    }
    boolean isDatabase = retention.configured().isDatabase();
    points = isDatabase ? points : new NumericFields(measurement).withoutWords(points);
    points = columns.widen(points, room, isDatabase);
    // For a data rule that InfluxDB clients write to, never treat a future timestamp as a clock
    // error. The latest value must be the one with the newest timestamp, even if it is a forecast.
    // Otherwise, a repeated point would look new after a restart, and would not be merged with the
    // stored point.
    long futureNanos =
        isDatabase ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(batch.lastMillis() + 60_000);
    List<StoredSeries> added = new ArrayList<>();
    List<Row> admitted = new ArrayList<>(points.size());
    long[] arrivals = isDatabase ? new long[0] : arrivalNanos(batch);
    for (Point point : points) {
      String problem = admitPoint(point, futureNanos, arrivals, room, added, admitted);
      if (problem != null) {
        rejections.add(1, problem);
      }
    }
    expiry.onWriting(admitted, clock);
    return new Admitted(this, batch, added, admitted);
  }

  /// Returns the sorted times that the batch's messages give to points without their own.
  private static long[] arrivalNanos(Batch batch) {
    return batch.entries().stream()
        .mapToLong(entry -> Arrival.nanosOf(entry.arrivalMillis(), entry.offset()))
        .sorted()
        .toArray();
  }

  /// Removes the values that the database already has, either as points or within the 15-minute
  /// aggregates of expired points. For a data rule that InfluxDB clients write to, a point with the
  /// same series and time as a stored point is merged with it instead.
  public Admitted withoutRepeats(Admitted all, Sink.Rejections rejections) throws SQLException {
    if (retention.configured().isDatabase()) {
      return merged(all, rejections);
    }
    List<Row> rows =
        new DuplicatePointFilter(columns, retention.configured().repeatsValues())
            .without(all.rows, database, measurement);
    return all.with(Quarters.uncovered(database, measurement, columns, rows, () -> {}));
  }

  private Admitted merged(Admitted all, Sink.Rejections rejections) throws SQLException {
    List<Row> rows =
        Quarters.uncovered(
            database,
            measurement,
            columns,
            all.rows,
            () ->
                rejections.add(
                    1,
                    "A point was skipped, wholly or in part, because only a summary remains for its time"));
    List<Row> remaining = new PointMerge(database, this, rejections).run(rows, Row::isLate);
    if (remaining == null) {
      rejections.add(
          rows.size(), "Too many stored points have the same series and time; delete that range");
    }
    return all.with(remaining);
  }

  /// Replaces stored points with rows of the same series, in a transaction of its own.
  void replace(StoredPoints stored, List<Row> rows) throws SQLException {
    database.inTransaction(
        () -> {
          stored.delete();
          try (DuckDBAppender to = measurement.tables.appender(database)) {
            appendPoints(to, rows);
            to.flush();
          }
          cache.onWritten(rows);
        });
  }

  /// Stores the points, together with the offsets that record which messages have been processed.
  /// Must be called in a transaction.
  static void store(Database database, List<Admitted> all) throws SQLException {
    for (var group :
        all.stream()
            .collect(Collectors.groupingBy(admitted -> admitted.writer.measurement.tables))
            .entrySet()) {
      try (DuckDBAppender to = group.getKey().appender(database)) {
        for (Admitted admitted : group.getValue()) {
          admitted.writer.appendPoints(to, admitted.rows);
        }
        to.flush();
      }
    }
    var progress = new StringJoiner(", ");
    for (Admitted admitted : all) {
      admitted.writer.appendSeries(admitted.added);
      admitted.writer.cache.onWritten(admitted.rows);
      if (admitted.writer.hasEarlierLatest) {
        // At startup, the highest time in the newest chunk would count as the latest.
        admitted.writer.closeChunk();
      }
      admitted.writer.noteOwnTimes(admitted);
      progress.add(admitted.writer.advance(admitted));
    }
    database.run(
        "UPDATE relais.measurements SET stream = s, stream_offset = o, last_millis = l, chunk_rows = r FROM (VALUES "
            + progress
            + ") v(m, s, o, l, r) WHERE id = m");
  }

  private void noteOwnTimes(Admitted by) throws SQLException {
    long earliestNanos = TimeUnit.MILLISECONDS.toNanos(by.batch.firstMillis()) - DISORDER_NANOS;
    if (!measurement.hasOwnTimes
        && by.rows.stream().anyMatch(row -> row.point().timeNanos() < earliestNanos)) {
      database.run("INSERT INTO relais.own_times VALUES (?)", measurement.id);
      measurement.hasOwnTimes = true;
    }
  }

  private String advance(Admitted by) throws SQLException {
    if (by.batch.stream() != stream) {
      Marks.onEnded(database, measurement.name(), stream, offset);
      offset = Marks.offsetOf(database, measurement.name(), by.batch.stream());
    }
    if (by.batch.firstOffset() > offset) {
      noteGap(by.batch.firstMillis());
    }
    stream = by.batch.stream();
    offset = by.batch.nextOffset();
    lastMillis = by.batch.lastMillis();
    return "(%s, %s, %s, %s, %s)".formatted(measurement.id, stream, offset, lastMillis, chunkRows);
  }

  /// Finds or creates the series of a point, and updates its latest values.
  ///
  /// @param arrivals see [#arrivalNanos]
  /// @return why the point or one of its fields was rejected, or null if the whole point was
  ///   accepted
  private @Nullable String admitPoint(
      Point point,
      long futureNanos,
      long[] arrivals,
      CardinalityBudget room,
      List<StoredSeries> added,
      List<Row> rows) {
    String key = Series.key(point.tags());
    StoredSeries known = measurement.find(key);
    if (known == null && room.series <= 0) {
      return "The history has too many series to add another (telemetry.history.series)";
    }
    if (known == null && !columns.hasTags(point)) {
      return "The measurement has too many different tags to add another";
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
        // A point without a time of its own is newer than all that came before, whatever the clock.
        if (isLate && Arrays.binarySearch(arrivals, point.timeNanos()) >= 0) {
          hasEarlierLatest |=
              series.backdateLatest(column.name(), point.timeNanos()) > DISORDER_NANOS;
        }
        grown +=
            series.updateLatest(
                column, point.timeNanos(), field.number(), field.text(), futureNanos);
        hasValue = true;
      }
    }
    if (hasValue) {
      rows.add(new Row(series, point, isLate));
      measurement.heapBytes += grown;
      room.heapBytes -= grown;
      if (grown > 0) {
        measurement.fieldsInUse.add(series);
      }
      if (known == null) {
        measurement.add(series);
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

  private void appendPoints(DuckDBAppender to, List<Row> rows) throws SQLException {
    Tables tables = measurement.tables;
    List<Column> fields =
        measurement.fields().stream().filter(field -> !tables.isMapped(field)).toList();
    int slots = 1 + fields.stream().mapToInt(Column::slot).max().orElse(0);
    // Make room for every possible field number, because a shared table also has columns for the
    // fields of other measurements.
    Point.@Nullable Field[] bySlot =
        new Point.Field[Math.max(slots, 2 * Columns.FIELDS_MAX + Columns.TAGS_MAX)];
    var inColumns = new BitSet();
    fields.forEach(field -> inColumns.set(field.slot()));
    var maps = new FieldMaps();
    for (Row row : rows) {
      for (Point.Field field : row.point().fields()) {
        Column column = columns.of(field);
        if (column == null || !row.series().has(column)) {
          continue;
        }
        if (inColumns.get(column.slot())) {
          bySlot[column.slot()] = field;
          if (field.integer() != null && tables.hasMaps() && !columns.isInteger(column)) {
            maps.putExact(column, field);
          }
        } else {
          maps.put(column, field, columns.isInteger(column));
        }
      }
      long nanos = row.point().timeNanos();
      appendRow(to, nanos, row.series().id, fields, bySlot, maps);
      Arrays.fill(bySlot, 0, slots, null);
      int spacers = Spacers.after(row.point());
      for (int i = 0; i < spacers; i++) {
        if (tables.hasMaps()) {
          maps.putSpacer();
        }
        appendRow(to, nanos, -row.series().id, fields, bySlot, maps);
      }
      chunkRows += 1 + spacers;
    }
  }

  /// @param fields the fields that have their own column
  private void appendRow(
      DuckDBAppender to,
      long nanos,
      int series,
      List<Column> fields,
      Point.@Nullable Field[] bySlot,
      FieldMaps maps)
      throws SQLException {
    Tables tables = measurement.tables;
    to.beginRow().appendEpochNanos(nanos).append(series).append(chunk);
    if (tables.isShared) {
      tables.appendShared(to, measurement.id, bySlot);
    } else {
      for (Column column : fields) {
        Tables.append(to, bySlot[column.slot()], columns.isInteger(column));
      }
    }
    if (tables.hasMaps()) {
      maps.appendTo(to);
    }
    to.endRow();
  }

  private void noteGap(long untilMillis) throws SQLException {
    database.run(
        "INSERT INTO relais.gaps VALUES (?, ?, ?)", measurement.id, lastMillis, untilMillis);
  }

  /// Runs one step of whichever maintenance task is due.
  ///
  /// @param sortBytesMax see [ChunkSorter#step]
  /// @return false if there was nothing to do
  boolean maintain(RetentionClock clock, LongSupplier sortBytesMax) throws SQLException {
    return closeFullChunk()
        || expiry.step(clock)
        || cache.step(clock.wallMillis())
        || sorter.step(chunk, sortBytesMax);
  }

  private boolean closeFullChunk() throws SQLException {
    if (chunkRows < (measurement.tables.isShared ? CHUNK_ROWS / 10 : CHUNK_ROWS)) {
      return false;
    }
    database.inTransaction(this::closeChunk);
    return true;
  }

  /// Must be called in a transaction.
  private void closeChunk() throws SQLException {
    if (measurement.tables.hasOldFormat) {
      MinuteSummaries.add(database, measurement, chunk);
    }
    latest.store();
    chunk++;
    chunkRows = 0;
    hasEarlierLatest = false;
    database.run(
        "UPDATE relais.measurements SET chunk = ?, chunk_rows = 0 WHERE id = ?",
        chunk,
        measurement.id);
  }

  private static long oldestMillis(long nowMillis, long retentionMillis) {
    return TimeRange.floor(Math.max(0, nowMillis - retentionMillis), TimeRange.MINUTE);
  }

  /// Removes the series and columns that no longer have any values.
  void removeEmptySeries() throws SQLException {
    List<StoredSeries> empty =
        measurement.series.values().stream().filter(series -> series.values().isEmpty()).toList();
    if (!empty.isEmpty()) {
      database.inTransaction(() -> deleteSeriesRows(empty));
    }
    forget(empty);
  }

  /// Deletes the series and their latest values from the tables. Must be called in a transaction,
  /// and followed by [#forget], which removes them from memory.
  void deleteSeriesRows(List<StoredSeries> ended) throws SQLException {
    for (List<StoredSeries> group : StoredMeasurement.inGroups(ended)) {
      String ids = StoredMeasurement.ids(group);
      database.run(
          "DELETE FROM relais.latest WHERE measurement = ? AND series IN " + ids, measurement.id);
      database.run(
          "DELETE FROM relais.series WHERE measurement = ? AND id IN " + ids, measurement.id);
    }
  }

  void forget(List<StoredSeries> ended) throws SQLException {
    ended.forEach(measurement::remove);
    columns.narrow();
    recount();
  }

  /// Recomputes what is derived from the series, after they were loaded or have lost values.
  void recount() {
    measurement.fieldsInUse.rebuild(measurement.series.values());
    measurement.heapBytes =
        measurement.series.values().stream().mapToLong(StoredSeries::heapBytes).sum();
  }
}
