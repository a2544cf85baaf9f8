package io.relais.plugins.history.write;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.summary.Spans;
import io.relais.plugins.history.table.CardinalityBudget;
import io.relais.plugins.history.table.Spacers;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.plugins.history.table.Tables;
import io.relais.rules.history.Column;
import io.relais.rules.history.Coverage;
import io.relais.rules.history.Curves;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// All measurements of the history, and the connection that writes them. No table has a key or an
/// index, because those make DuckDB use a lot of memory during crash recovery.
///
/// Owner: the history's writer. Any thread may call [#measurements], [#writers] and [#find].
/// Limits: the configured number of series, an eighth of the heap for their latest values, and one
/// column per [#COLUMN_BYTES] of the database's memory.
public final class Catalog implements AutoCloseable {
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
     CREATE TABLE IF NOT EXISTS relais.summary_retentions (measurement INTEGER, millis BIGINT);
     CREATE TABLE IF NOT EXISTS relais.retention_holds (measurement INTEGER, point_millis BIGINT, summary_millis BIGINT,
       until_millis BIGINT);
     CREATE TABLE IF NOT EXISTS relais.chosen_retentions (measurement INTEGER);
     CREATE TABLE IF NOT EXISTS relais.own_times (measurement INTEGER);
     CREATE TABLE IF NOT EXISTS relais.sizes (at_millis BIGINT, bytes BIGINT);
     CREATE TABLE IF NOT EXISTS relais.clock (trusted_millis BIGINT, doubted_jump_millis BIGINT, doubted_since_millis BIGINT)
     """;

  /// Creates the `relais.spans` table, whose presence shows that a database has the current format.
  /// The tables of each measurement ([Tables]) are migrated when they are opened.
  private static final String SPANS =
      "CREATE TABLE IF NOT EXISTS relais.spans (measurement INTEGER, from_millis BIGINT, below_millis BIGINT, bucket_millis BIGINT, with_hours BOOLEAN)";

  /// Whether version 1.1.0 can still use the history.
  public final boolean hasOldFormat;

  public final Database database;

  /// The writers by measurement name. Names are case-insensitive, as in SQL.
  private final NavigableMap<String, MeasurementWriter> writers =
      new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

  // by table name suffix, such as `3` or `shared_0`
  private final Map<String, Tables> tables = new HashMap<>();

  private Catalog(Database database, boolean hasOldFormat) {
    this.hasOldFormat = hasOldFormat;
    this.database = database;
  }

  /// @param database the connection, which is closed with the catalog
  /// @param keepsOldFormat whether a history from an earlier version keeps its format. If false, it
  ///   is migrated
  public static Catalog open(Database database, boolean keepsOldFormat) throws SQLException {
    try {
      String schema = SCHEMA + ";" + Marks.TABLE;
      database.inTransaction(() -> database.run(keepsOldFormat ? schema : schema + ";" + SPANS));
      long spanTables =
          database.number(
              "SELECT count(*) FROM duckdb_tables() WHERE schema_name = 'relais' AND table_name = 'spans'",
              0);
      var catalog = new Catalog(database, spanTables == 0);
      catalog.read("true");
      catalog.loadSeries();
      return catalog;
    } catch (SQLException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private void read(String condition) throws SQLException {
    database.each(
        "SELECT *, id IN (FROM relais.chosen_retentions) AS is_chosen, id IN (FROM relais.own_times) AS has_own_times FROM relais.measurements LEFT JOIN relais.summary_retentions s ON s.measurement = id LEFT JOIN relais.retention_holds h ON h.measurement = id WHERE "
            + condition,
        row ->
            writers.put(
                row.getString("name"),
                new MeasurementWriter(database, row, tablesOf(row.getInt("id")))));
  }

  private Tables tablesOf(int id) throws SQLException {
    Tables found = tables.get(Tables.suffix(id));
    if (found == null) {
      found = new Tables(id, hasOldFormat);
      found.open(database);
      tables.put(Tables.suffix(id), found);
    }
    return found;
  }

  /// Loads the series and their latest values. The latest values are saved in `relais.latest` each
  /// time a chunk (a fixed number of points) is full. Newer values are read from the points of the
  /// current chunk.
  private void loadSeries() throws SQLException {
    Map<Integer, MeasurementWriter> byId = new HashMap<>();
    Map<List<Integer>, Column> fields = new HashMap<>();
    Map<List<Integer>, StoredSeries> series = new HashMap<>();
    for (MeasurementWriter writer : writers.values()) {
      byId.put(writer.measurement.id, writer);
      writer
          .measurement
          .fields()
          .forEach(field -> fields.put(List.of(writer.measurement.id, field.slot()), field));
    }
    database.each(
        "SELECT measurement, id, tags FROM relais.series",
        row ->
            series.put(
                List.of(row.getInt(1), row.getInt(2)),
                requireNonNull(byId.get(row.getInt(1))).load(row.getInt(2), row.getString(3))));
    Database.RowReader latest =
        row -> {
          Column field = fields.get(List.of(row.getInt(1), row.getInt(3)));
          if (field != null) {
            requireNonNull(series.get(List.of(row.getInt(1), row.getInt(2))))
                .updateLatest(
                    field, row.getLong(4), row.getDouble(5), row.getString(6), Long.MAX_VALUE);
          }
        };
    database.each("FROM relais.latest", latest);
    Set<Tables> read = new HashSet<>();
    for (MeasurementWriter writer : writers.values()) {
      if (read.add(writer.measurement.tables)) {
        writer.measurement.tables.readLatest(database, writer.measurement, latest);
      }
      writer.recount();
    }
  }

  /// Stores the points in one transaction, together with the offsets that record which messages
  /// have been processed.
  public void store(List<MeasurementWriter.Admitted> all) throws SQLException {
    if (!all.isEmpty()) {
      database.inTransaction(() -> MeasurementWriter.store(database, all));
    }
  }

  /// Returns the measurements that have points.
  public List<StoredMeasurement> measurements() {
    return writers.values().stream()
        .map(writer -> writer.measurement)
        .filter(measurement -> !measurement.series.isEmpty())
        .toList();
  }

  /// Reads the coverage from the tables. Needs no write lock, which a backup can hold for minutes.
  public static Coverage coverage(Database database) throws SQLException {
    Map<Integer, List<Curves.Gap>> gaps = new HashMap<>();
    database.each(
        "SELECT measurement, from_millis, to_millis FROM relais.gaps",
        row ->
            gaps.computeIfAbsent(row.getInt(1), unused -> new ArrayList<>())
                .add(new Curves.Gap(row.getLong(2), row.getLong(3))));
    Map<String, Coverage.Part> parts = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    database.each(
        "SELECT id, name, stream, stream_offset FROM relais.measurements",
        row ->
            parts.put(
                row.getString(2),
                new Coverage.Part(
                    row.getLong(3), row.getLong(4), gaps.getOrDefault(row.getInt(1), List.of()))));
    return new Coverage(parts, Marks.all(database));
  }

  /// Returns the writers by measurement name.
  public NavigableMap<String, MeasurementWriter> writers() {
    return Collections.unmodifiableNavigableMap(writers);
  }

  public @Nullable MeasurementWriter find(String name) {
    return writers.get(name);
  }

  /// Returns how far a measurement has processed a stream, even if it was dropped since.
  public long offset(String name, long stream) throws SQLException {
    MeasurementWriter writer = find(name);
    long offset = writer == null ? 0 : writer.offset(stream);
    return offset > 0 ? offset : Marks.offsetOf(database, name, stream);
  }

  public MeasurementWriter findOrCreate(String name, long retentionMillis, boolean isSmall)
      throws SQLException {
    if (!writers.containsKey(name)) {
      IntSummaryStatistics ids =
          writers.values().stream().mapToInt(writer -> writer.measurement.id).summaryStatistics();
      int id = isSmall ? Math.min(0, ids.getMin()) - 1 : Math.max(0, ids.getMax()) + 1;
      database.inTransaction(
          () -> {
            database.run(
                "INSERT INTO relais.measurements VALUES (?, ?, '[]', ?, 0, 0, 0, 0, 0)",
                id,
                name,
                retentionMillis);
            read("id = " + id);
          });
    }
    return requireNonNull(writers.get(name));
  }

  /// Throws if the database has stopped working.
  public boolean check() throws SQLException {
    return database.read("SELECT count(*) FROM relais.measurements", ResultSet::next);
  }

  public CardinalityBudget room(int seriesMax, long memoryBytes, long heapBytesMax) {
    var room = new CardinalityBudget(seriesMax, memoryBytes / COLUMN_BYTES, heapBytesMax);
    writers.values().forEach(writer -> room.take(writer.measurement));
    return room;
  }

  /// Keeps a measurement that has gaps, because another node may have the missing points.
  void drop(StoredMeasurement empty) throws SQLException {
    if (database.number("SELECT count(*) FROM relais.gaps WHERE measurement = " + empty.id, 0)
        > 0) {
      return;
    }
    writers.remove(empty.name());
    database.inTransaction(
        () -> {
          Marks.onDropped(database, empty.id);
          database.run("DROP VIEW IF EXISTS " + Database.name(empty.name()));
          if (empty.tables.isShared) {
            empty.delete(database, empty.tables.cache(), "true");
            empty.delete(database, empty.tables.points(), Spacers.IS_SPACER);
          } else {
            empty.tables.drop(database);
            tables.remove(Tables.suffix(empty.id));
          }
          for (String table :
              List.of("summary_retentions", "retention_holds", "chosen_retentions", "own_times")) {
            database.run("DELETE FROM relais." + table + " WHERE measurement = ?", empty.id);
          }
          if (!hasOldFormat) {
            new Spans().write(database, empty.id);
          }
          database.run("DELETE FROM relais.measurements WHERE id = ?", empty.id);
        });
  }

  @Override
  public void close() {
    database.close();
  }
}
