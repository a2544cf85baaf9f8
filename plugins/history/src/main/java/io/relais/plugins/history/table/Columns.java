package io.relais.plugins.history.table;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.Column;
import io.relais.rules.history.KeyedTags;
import io.relais.rules.history.Series;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// Adds and removes the columns of a measurement, and keeps its SQL view up to date. The tables use
/// generated column names, so names from payloads appear only in the view.
///
/// Owner: the history's writer. Limits: [#FIELDS_MAX] and [#TAGS_MAX], or [#DATABASE_FIELDS_MAX]
/// and [#DATABASE_TAGS_MAX] for a data rule that InfluxDB clients write to.
public final class Columns {
  public static final int FIELDS_MAX = 200;
  public static final int TAGS_MAX = 32;
  public static final int DATABASE_FIELDS_MAX = 2_000;
  public static final int DATABASE_TAGS_MAX = 250;

  /// A column as stored in the JSON list of the measurement's columns. A missing flag means false.
  ///
  /// @param yields whether this string column is renamed, for example from `state` to `state_text`,
  ///   if numbers arrive later for the same field
  /// @param integer whether the column contains only integers, and stores them exactly
  /// @param bool whether all of the column's integers were written as booleans
  private record Stored(
      int slot,
      Column.Kind kind,
      String name,
      String label,
      @Nullable Boolean yields,
      @Nullable Boolean integer,
      @Nullable Boolean bool) {}

  private final Database database;
  private final StoredMeasurement measurement;
  private final Map<String, Column> tags = new HashMap<>();
  private final Map<String, Column> numbers = new HashMap<>();
  private final Map<String, Column> strings = new HashMap<>();
  private final List<Column> all = new ArrayList<>();
  // string columns that are renamed if their field gets numbers, by `Column.slot`
  private final BitSet yielding = new BitSet();
  // columns that contain only integers, by `Column.slot`
  private final BitSet integers = new BitSet();
  // columns that contain only booleans, by `Column.slot`
  private final BitSet booleans = new BitSet();

  /// @param stored the layout as JSON, as written by [#store]
  public Columns(Database database, StoredMeasurement measurement, String stored) {
    this.database = database;
    this.measurement = measurement;
    for (Stored storedColumn : JsonMapper.shared().readValue(stored, Stored[].class)) {
      remember(
          new Column(storedColumn.slot, storedColumn.kind, storedColumn.name, storedColumn.label));
      yielding.set(storedColumn.slot, Boolean.TRUE.equals(storedColumn.yields));
      integers.set(storedColumn.slot, Boolean.TRUE.equals(storedColumn.integer));
      booleans.set(storedColumn.slot, Boolean.TRUE.equals(storedColumn.bool));
    }
    measurement.setColumns(all, this::isInteger, this::isBoolean);
  }

  public @Nullable Column of(Point.Field field) {
    return (field.text() == null ? numbers : strings).get(field.name());
  }

  public boolean isInteger(Column column) {
    return integers.get(column.slot());
  }

  private boolean isBoolean(Column column) {
    return booleans.get(column.slot());
  }

  public boolean hasTags(Point point) {
    return named(Column.Kind.TAG).keySet().containsAll(point.tags().keySet());
  }

  /// Adds the columns that these points need, as far as the limits allow.
  public void widen(List<Point> points, CardinalityBudget room, boolean isOfDatabase)
      throws SQLException {
    int before = all.size();
    Set<Column> fractional = new HashSet<>();
    Set<Column> numeric = new HashSet<>(); // boolean columns that now get other values
    for (Point point : points) {
      // Skip the tags of an existing series, because they already have columns. Look up the series
      // only for `KeyedTags`, whose series key is already known, so that the lookup is fast.
      if (!(point.tags() instanceof KeyedTags)
          || measurement.find(Series.key(point.tags())) == null) {
        point.tags().forEach((tag, unused) -> add(Column.Kind.TAG, tag, null, room, isOfDatabase));
      }
      for (Point.Field field : point.fields()) {
        Column column = add(kind(field), field.name(), field, room, isOfDatabase);
        if (column != null && isBoolean(column) && !field.isBoolean()) {
          numeric.add(column);
        }
        if (column != null
            && field.integer() == null
            && isInteger(column)
            && (isOfDatabase || field.number() != (double) (long) field.number())) {
          fractional.add(column);
        }
      }
    }
    alter(
        all.subList(before, all.size()),
        column -> measurement.tables.add(database, column, isInteger(column), isOfDatabase));
    alter(numeric, column -> booleans.clear(column.slot()));
    alter(
        fractional,
        column -> {
          integers.clear(column.slot());
          measurement.tables.allowFractions(database, column);
        });
  }

  /// Returns the column, and creates it if necessary.
  ///
  /// @param first the first value of a field, or null for a tag
  /// @return null if the limits allow no more columns
  private @Nullable Column add(
      Column.Kind kind,
      String name,
      Point.@Nullable Field first,
      CardinalityBudget room,
      boolean isOfDatabase) {
    Column known = named(kind).get(name);
    if (known != null) {
      return known;
    }

    if (!hasRoom(kind, room, isOfDatabase)) {
      return null;
    }
    var slots = new BitSet();
    all.forEach(column -> slots.set(column.slot()));
    Column text = named(Column.Kind.TEXT).get(name);
    if (kind == Column.Kind.NUMBER
        && text != null
        && yielding.get(text.slot())
        && text.label().equals(name)) {
      var moved = new Column(text.slot(), text.kind(), name, label(text.kind(), name));
      all.set(all.indexOf(text), moved);
      named(text.kind()).put(name, moved);
    }
    var added = new Column(slots.nextClearBit(0), kind, name, label(kind, name));
    remember(added);
    yielding.set(added.slot(), kind == Column.Kind.TEXT);
    integers.set(added.slot(), first != null && first.integer() != null);
    booleans.set(added.slot(), first != null && first.isBoolean());
    room.columns--;
    return added;
  }

  private boolean hasRoom(Column.Kind kind, CardinalityBudget room, boolean isOfDatabase) {
    boolean isTag = kind == Column.Kind.TAG;
    int count = isTag ? tags.size() : all.size() - tags.size();
    if (isOfDatabase && !measurement.tables.isShared) {
      return count < (isTag ? DATABASE_TAGS_MAX : DATABASE_FIELDS_MAX);
    }
    return room.columns > 0 && count < (isTag ? TAGS_MAX : FIELDS_MAX);
  }

  /// Returns an unused label, such as `state`, or if that is taken, `state_text`, `state_text_2`
  /// and so on.
  private String label(Column.Kind kind, String name) {
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    taken.add("time");
    all.forEach(column -> taken.add(column.label()));
    String label = name;
    for (int i = 1; taken.contains(label); i++) {
      label = name + "_" + kind.name().toLowerCase(Locale.ROOT) + (i == 1 ? "" : "_" + i);
    }
    return label;
  }

  /// Removes the columns that are no longer used by any series.
  public void narrow() throws SQLException {
    Set<Column> unused = new HashSet<>(all);
    for (StoredSeries series : measurement.series.values()) {
      series
          .values()
          .forEach(value -> unused.remove(named(value.column().kind()).get(value.column().name())));
      series.tags().keySet().forEach(tag -> unused.remove(named(Column.Kind.TAG).get(tag)));
    }
    all.removeAll(unused);
    unused.forEach(column -> named(column.kind()).remove(column.name()));
    alter(unused, this::remove);
  }

  private void remove(Column field) throws SQLException {
    measurement.tables.remove(database, field);
    // Delete everything that is stored under this field's number (its slot), because a new field
    // may reuse the number.
    measurement.delete(database, measurement.tables.cache(), "slot = " + field.slot());
    measurement.delete(database, measurement.tables.quarters(), "slot = " + field.slot());
    database.run(
        "DELETE FROM relais.latest WHERE measurement = ? AND slot = ?",
        measurement.id,
        field.slot());
  }

  private interface Change {
    void apply(Column field) throws SQLException;
  }

  private void alter(Collection<Column> changed, Change change) throws SQLException {
    if (changed.isEmpty()) {
      return;
    }
    database.inTransaction(
        () -> {
          for (Column column : changed) {
            if (column.kind() != Column.Kind.TAG) {
              change.apply(column);
            }
          }
          store();
        });
    measurement.setColumns(all, this::isInteger, this::isBoolean);
  }

  private void store() throws SQLException {
    database.run(
        "UPDATE relais.measurements SET layout = ? WHERE id = ?",
        JsonMapper.shared()
            .writeValueAsString(
                all.stream()
                    .map(
                        column ->
                            new Stored(
                                column.slot(),
                                column.kind(),
                                column.name(),
                                column.label(),
                                yielding.get(column.slot()),
                                isInteger(column),
                                isBoolean(column)))
                    .toList()),
        measurement.id);
    database.run(
        "CREATE OR REPLACE VIEW "
            + Database.name(measurement.name())
            + " AS "
            + measurement.select(all, measurement.points(all, this::isInteger)));
  }

  private void remember(Column column) {
    all.add(column);
    named(column.kind()).put(column.name(), column);
  }

  private Map<String, Column> named(Column.Kind kind) {
    return switch (kind) {
      case TAG -> tags;
      case NUMBER -> numbers;
      case TEXT -> strings;
    };
  }

  /// Returns the field's value for an integer column.
  public static long integer(Point.Field field) {
    return field.integer() == null ? (long) field.number() : field.integer();
  }

  public static Column.Kind kind(Point.Field field) {
    return field.text() == null ? Column.Kind.NUMBER : Column.Kind.TEXT;
  }

  /// Returns the SQL expression for a column's value. For a tag, the series table must be joined as
  /// `s`.
  public static String sql(Column column) {
    return column.kind() == Column.Kind.TAG
        ? "json_extract_string(s.tags, "
            + Database.text("/" + column.name().replace("~", "~0").replace("/", "~1"))
            + ")"
        : "c" + column.slot();
  }

  public static String labeled(Column column) {
    return sql(column) + " AS " + Database.name(column.label());
  }
}
