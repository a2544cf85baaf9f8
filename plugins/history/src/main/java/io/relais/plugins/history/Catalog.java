package io.relais.plugins.history;

import static java.util.Objects.requireNonNull;

import io.relais.telemetry.history.Coverage;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// All measurements of the history, and the connection that writes them. No table has a key or an
/// index: with these, DuckDB needs much memory to recover from a crash.
///
/// Owner: the writer of the history. Any thread may call [#measurements] and [#find]. Limits:
/// series as configured, an eighth of the heap for their latest values, and a column for each
/// [#COLUMN_BYTES] of the database's memory.
final class Catalog implements AutoCloseable {
  private static final long COLUMN_BYTES = 128 << 10;

  private static final String SCHEMA =
      """
     CREATE SCHEMA IF NOT EXISTS relais;
      -- DuckDB does not compare nanoseconds with a time that has a zone, as in `time > now() - INTERVAL 1 hour`.
      CREATE MACRO IF NOT EXISTS now() AS make_timestamp(epoch_us(transaction_timestamp()));
      CREATE MACRO IF NOT EXISTS get_current_timestamp() AS now();
     CREATE TABLE IF NOT EXISTS relais.measurements (id INTEGER, name VARCHAR, layout VARCHAR, retention_millis BIGINT,
       stream BIGINT, stream_offset BIGINT, last_millis BIGINT, chunk INTEGER, chunk_rows BIGINT);
     CREATE TABLE IF NOT EXISTS relais.series (measurement INTEGER, id INTEGER, tags VARCHAR);
     CREATE TABLE IF NOT EXISTS relais.latest (measurement INTEGER, series INTEGER, slot INTEGER, time_nanos BIGINT,
       number DOUBLE, text VARCHAR);
     CREATE TABLE IF NOT EXISTS relais.gaps (measurement INTEGER, from_millis BIGINT, to_millis BIGINT);
     CREATE TABLE IF NOT EXISTS relais.summary_retentions (measurement INTEGER, millis BIGINT)
     """;

  private final Database database;

  /// Ignores case, as SQL does.
  private final Map<String, MeasurementWriter> writers =
      new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

  private Catalog(Database database) {
    this.database = database;
  }

  /// @param database is closed with the catalog
  static Catalog open(Database database) throws SQLException {
    var catalog = new Catalog(database);
    try {
      database.inTransaction(() -> database.run(SCHEMA));
      catalog.read("true");
      for (MeasurementWriter writer : catalog.writers.values()) {
        database.run(Quarters.creation(writer.measurement));
        writer.load();
      }
      return catalog;
    } catch (SQLException | RuntimeException e) {
      catalog.close();
      throw e;
    }
  }

  private void read(String condition) throws SQLException {
    database.each(
        "SELECT * FROM relais.measurements LEFT JOIN relais.summary_retentions ON measurement = id WHERE "
            + condition,
        row -> writers.put(row.getString("name"), new MeasurementWriter(database, row)));
  }

  /// Those with points.
  List<StoredMeasurement> measurements() {
    return writers.values().stream()
        .map(one -> one.measurement)
        .filter(one -> !one.series.isEmpty())
        .toList();
  }

  Coverage coverage() throws SQLException {
    Map<String, Coverage.Part> parts = new TreeMap<>();
    for (MeasurementWriter writer : writers.values()) {
      parts.put(writer.measurement.name(), writer.coverage());
    }
    return new Coverage(parts);
  }

  @Nullable MeasurementWriter find(String name) {
    return writers.get(name);
  }

  MeasurementWriter findOrCreate(String name, long retentionMillis) throws SQLException {
    if (!writers.containsKey(name)) {
      var made =
          new StoredMeasurement(
              1 + writers.values().stream().mapToInt(one -> one.measurement.id).max().orElse(0),
              name);
      database.inTransaction(
          () -> {
            database.run(
                "INSERT INTO relais.measurements VALUES (?, ?, '[]', ?, 0, 0, 0, 0, 0)",
                made.id,
                name,
                retentionMillis);
            database.run(
                "CREATE TABLE "
                    + made.points()
                    + " (time TIMESTAMP_NS, series INTEGER, chunk INTEGER)");
            database.run(
                "CREATE TABLE "
                    + made.minutes()
                    + " (slot INTEGER, series INTEGER, time TIMESTAMP_NS, n INTEGER,"
                    + " newest DOUBLE, total DOUBLE, low DOUBLE, high DOUBLE)");
            database.run(Quarters.creation(made));
          });
      read("id = " + made.id);
    }
    return requireNonNull(writers.get(name));
  }

  /// Throws if the database has stopped working.
  boolean check() throws SQLException {
    return database.read("SELECT count(*) FROM relais.measurements", ResultSet::next);
  }

  /// Each measurement can have a hundredth of the series and of the heap, and a fiftieth of the
  /// columns, even if others have taken everything.
  Room room(MeasurementWriter of, int seriesMax, long memoryBytes, long heapBytesMax) {
    var room = new Room();
    room.series = seriesMax;
    room.columns = memoryBytes / COLUMN_BYTES;
    room.heapBytes = heapBytesMax;
    for (MeasurementWriter writer : writers.values()) {
      room.series -= writer.measurement.series.size();
      room.columns -= writer.measurement.columns().size();
      room.heapBytes -= writer.heapBytes;
    }
    room.series = Math.max(room.series, seriesMax / 100 - of.measurement.series.size());
    room.heapBytes = Math.max(room.heapBytes, heapBytesMax / 100 - of.heapBytes);
    room.columns =
        Math.max(room.columns, memoryBytes / COLUMN_BYTES / 50 - of.measurement.columns().size());
    return room;
  }

  /// @param retentions of the current rules. Other measurements keep the last retention that they
  ///   had
  void maintain(Map<String, Keeping> retentions, long nowMillis) throws SQLException {
    for (MeasurementWriter writer : writers.values()) {
      Keeping retention = retentions.get(writer.measurement.name());
      if (retention != null) {
        writer.setRetention(retention);
      }
      writer.expire(nowMillis);
      writer.summarize();
      if (retention == null && writer.measurement.series.isEmpty()) {
        drop(writer.measurement);
      }
    }
  }

  private void drop(StoredMeasurement empty) throws SQLException {
    writers.remove(empty.name());
    database.inTransaction(
        () -> {
          database.run("DROP VIEW IF EXISTS " + Database.name(empty.name()));
          database.run("DROP TABLE " + empty.points());
          database.run("DROP TABLE " + empty.minutes());
          database.run("DROP TABLE " + empty.quarters());
          database.run("DELETE FROM relais.summary_retentions WHERE measurement = ?", empty.id);
          database.run("DELETE FROM relais.gaps WHERE measurement = ?", empty.id);
          database.run("DELETE FROM relais.measurements WHERE id = ?", empty.id);
        });
  }

  @Override
  public void close() {
    database.close();
  }
}
