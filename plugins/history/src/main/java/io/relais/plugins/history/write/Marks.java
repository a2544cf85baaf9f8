package io.relais.plugins.history.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.Coverage.Mark;
import io.relais.rules.history.TagFilter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import tools.jackson.databind.json.JsonMapper;

/// The table of [Mark]s. The methods that change it must run in the transaction of the change that
/// they record.
///
/// Limits: one row for each stream that is inherited or has ended, and one for each stream and
/// selection of series that was deleted without a rule.
final class Marks {
  static final String TABLE =
      "CREATE TABLE IF NOT EXISTS relais.marks AS SELECT name, stream, stream_offset, 'INHERITED' AS kind, 0::BIGINT AS selection FROM relais.measurements WHERE stream != 0";

  private Marks() {}

  static List<Mark> all(Database database) throws SQLException {
    return read(database, "true");
  }

  private static List<Mark> read(Database database, String condition, Object... values)
      throws SQLException {
    List<Mark> found = new ArrayList<>();
    database.each(
        "FROM relais.marks WHERE " + condition,
        row ->
            found.add(
                new Mark(
                    row.getString(1),
                    row.getLong(2),
                    row.getLong(3),
                    Mark.Kind.valueOf(row.getString(4)),
                    row.getLong(5))),
        values);
    return found;
  }

  /// Returns how far the history had processed a stream before it left that stream, or 0.
  static long offsetOf(Database database, String name, long stream) throws SQLException {
    return read(database, "stream = ? AND lower(name) = lower(?)", stream, name).stream()
        .mapToLong(Mark::offset)
        .max()
        .orElse(0);
  }

  /// Records that a measurement leaves its current stream, if it has one.
  static void onEnded(Database database, String name, long stream, long offset)
      throws SQLException {
    if (stream != 0) {
      put(database, new Mark(name, stream, offset, Mark.Kind.ENDED, 0));
    }
  }

  /// Records that a measurement has no points left.
  static void onDropped(Database database, int measurement) throws SQLException {
    for (Mark held : streamsOf(database, measurement)) {
      put(
          database,
          new Mark(held.measurement(), held.stream(), held.offset(), Mark.Kind.EMPTIED, 0));
    }
  }

  /// Records a deletion that no stream has.
  static void onDeleted(Database database, int measurement, TagFilter tags) throws SQLException {
    Map<String, Set<String>> sorted = new TreeMap<>();
    tags.tags().forEach((name, values) -> sorted.put(name, new TreeSet<>(values)));
    byte[] text = JsonMapper.shared().writeValueAsString(sorted).getBytes(UTF_8);
    long selection = UUID.nameUUIDFromBytes(text).getLeastSignificantBits(); // never 0
    for (Mark held : streamsOf(database, measurement)) {
      put(
          database,
          new Mark(held.measurement(), held.stream(), held.offset(), Mark.Kind.DELETED, selection));
    }
  }

  /// Returns the earlier streams whose points a measurement has, followed by its current stream.
  private static List<Mark> streamsOf(Database database, int measurement) throws SQLException {
    List<Mark> held =
        read(
            database,
            "kind = 'ENDED' AND name IN (SELECT name FROM relais.measurements WHERE id = ?)",
            measurement);
    database.each(
        "SELECT name, stream, stream_offset FROM relais.measurements WHERE id = ? AND stream != 0",
        row ->
            held.add(
                new Mark(row.getString(1), row.getLong(2), row.getLong(3), Mark.Kind.ENDED, 0)),
        measurement);
    return held;
  }

  private static void put(Database database, Mark mark) throws SQLException {
    database.run(
        "DELETE FROM relais.marks WHERE stream = ? AND selection = ? AND name = ? AND kind != 'INHERITED'",
        mark.stream(),
        mark.selection(),
        mark.measurement());
    database.run(
        "INSERT INTO relais.marks VALUES (?, ?, ?, ?, ?)",
        mark.measurement(),
        mark.stream(),
        mark.offset(),
        mark.kind().name(),
        mark.selection());
  }
}
