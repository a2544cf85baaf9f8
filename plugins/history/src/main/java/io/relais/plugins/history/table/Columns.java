package io.relais.plugins.history.table;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.Column;
import io.relais.rules.history.KeyedTags;
import io.relais.rules.history.Series;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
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
  /// @param large whether a double cannot hold some of the column's integers
  /// @param narrower see [ColumnType]. Missing in the layouts of version 1
  private record Stored(
      int slot,
      Column.Kind kind,
      String name,
      String label,
      @Nullable Boolean yields,
      @Nullable Boolean integer,
      @Nullable Boolean bool,
      @Nullable Boolean large,
      @Nullable Map<String, NumberType> narrower,
      @Nullable Boolean inherited) {
    static Stored of(Column column, boolean yields, ColumnType type) {
      NumberType widest = type.widest();
      return new Stored(
          column.slot(),
          column.kind(),
          column.name(),
          column.label(),
          yields,
          widest != NumberType.FLOAT,
          widest == NumberType.BOOLEAN,
          widest == NumberType.LARGE_INTEGER,
          type.narrower(),
          type.isInherited());
    }

    ColumnType type() {
      NumberType ofIntegers =
          Boolean.TRUE.equals(bool)
              ? NumberType.BOOLEAN
              : Boolean.TRUE.equals(large) ? NumberType.LARGE_INTEGER : NumberType.INTEGER;
      return new ColumnType(
          Boolean.TRUE.equals(integer) ? ofIntegers : NumberType.FLOAT,
          narrower == null ? Map.of() : narrower,
          narrower == null ? !Boolean.TRUE.equals(bool) : Boolean.TRUE.equals(inherited));
    }
  }

  private final Database database;
  private final StoredMeasurement measurement;
  private final Map<String, Column> tags = new HashMap<>();
  private final Map<String, Column> numbers = new HashMap<>();
  private final Map<String, Column> strings = new HashMap<>();
  private final List<Column> all = new ArrayList<>();
  // string columns that are renamed if their field gets numbers, by `Column.slot`
  private final BitSet yielding = new BitSet();
  // by `Column.slot`. Tags and strings have FLOAT, which is not used
  private ColumnType[] types = new ColumnType[0];

  /// @param stored the layout as JSON, as written by [#store]
  public Columns(Database database, StoredMeasurement measurement, String stored) {
    this.database = database;
    this.measurement = measurement;
    for (Stored storedColumn : JsonMapper.shared().readValue(stored, Stored[].class)) {
      remember(
          new Column(storedColumn.slot, storedColumn.kind, storedColumn.name, storedColumn.label));
      yielding.set(storedColumn.slot, Boolean.TRUE.equals(storedColumn.yields));
      setType(storedColumn.slot, storedColumn.type());
    }
    measurement.setColumns(all, this::typeOf);
  }

  public @Nullable Column of(Point.Field field) {
    return (field.text() == null ? numbers : strings).get(field.name());
  }

  public boolean isInteger(Column column) {
    return typeOf(column).widest() != NumberType.FLOAT;
  }

  private ColumnType typeOf(Column column) {
    return types[column.slot()];
  }

  private void setType(int slot, ColumnType type) {
    if (slot >= types.length) {
      types = Arrays.copyOf(types, 2 * slot + 1);
    }
    types[slot] = type;
  }

  public boolean hasTags(Point point) {
    return named(Column.Kind.TAG).keySet().containsAll(point.tags().keySet());
  }

  /// Adds the columns that these points need, as far as the limits allow, and widens their types.
  ///
  /// @return the points to store. A number that its field would round has become a string
  public List<Point> widen(List<Point> points, CardinalityBudget room, boolean isOfDatabase)
      throws SQLException {
    Set<Column> unsettled = addColumns(points, room, isOfDatabase);
    if (unsettled.isEmpty()) {
      return points;
    }
    var changes = new TypeChanges(isOfDatabase);
    unsettled.forEach(column -> changes.follow(column, typeOf(column), measurement));
    List<Point> exact = points.stream().map(changes::apply).toList();
    alter(
        unsettled.stream()
            .filter(column -> !changes.typeOf(column, typeOf(column)).equals(typeOf(column)))
            .toList(),
        column -> retype(column, changes.typeOf(column, typeOf(column))));
    var unused = addColumns(exact, room, isOfDatabase);
    return exact;
  }

  /// @return the number columns whose types the points may change
  private Set<Column> addColumns(List<Point> points, CardinalityBudget room, boolean isOfDatabase)
      throws SQLException {
    int before = all.size();
    Set<Column> unsettled = new HashSet<>();
    for (Point point : points) {
      // Skip the tags of an existing series, because they already have columns. Look up the series
      // only for `KeyedTags`, whose series key is already known, so that the lookup is fast.
      if (!(point.tags() instanceof KeyedTags)
          || measurement.find(Series.key(point.tags())) == null) {
        point.tags().forEach((tag, unused) -> add(Column.Kind.TAG, tag, null, room, isOfDatabase));
      }
      for (Point.Field field : point.fields()) {
        Column column = add(kind(field), field.name(), field, room, isOfDatabase);
        if (column != null && field.text() == null && !typeOf(column).isOnly(field)) {
          unsettled.add(column);
        }
      }
    }
    alter(
        all.subList(before, all.size()),
        column -> measurement.tables.add(database, column, isInteger(column), isOfDatabase));
    return unsettled;
  }

  private void retype(Column column, ColumnType next) throws SQLException {
    boolean wasInteger = isInteger(column);
    setType(column.slot(), next);
    if (wasInteger && !isInteger(column)) {
      measurement.tables.allowFractions(database, column);
    }
    if (next.needsExactCopies()) {
      measurement.tables.addMaps(database);
    }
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

    if (!hasRoom(kind, name, room, isOfDatabase)) {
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
    setType(added.slot(), ColumnType.of(first == null ? NumberType.FLOAT : NumberType.of(first)));
    room.columns--;
    return added;
  }

  private boolean hasRoom(
      Column.Kind kind, String name, CardinalityBudget room, boolean isOfDatabase) {
    boolean isTag = kind == Column.Kind.TAG;
    int count = isTag ? tags.size() : all.size() - tags.size();
    if (isOfDatabase && !measurement.tables.isShared) {
      return count < (isTag ? DATABASE_TAGS_MAX : DATABASE_FIELDS_MAX);
    }
    // A first word like `unavailable` must not take the place of its field's numbers.
    boolean followsStrings = kind == Column.Kind.NUMBER && strings.containsKey(name);
    return room.columns > 0 && (followsStrings || count < (isTag ? TAGS_MAX : FIELDS_MAX));
  }

  /// Returns an unused label, such as `state`, or if that is taken, `state_text`, `state_text_2`
  /// and so on.
  private String label(Column.Kind kind, String name) {
    return label(kind.name().toLowerCase(Locale.ROOT), name);
  }

  private String label(String suffix, String name) {
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    taken.add("time");
    all.forEach(column -> taken.add(column.label()));
    String label = name;
    for (int i = 1; taken.contains(label); i++) {
      label = name + "_" + suffix + (i == 1 ? "" : "_" + i);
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
    measurement.setColumns(all, this::typeOf);
  }

  private void store() throws SQLException {
    database.run(
        "UPDATE relais.measurements SET layout = ? WHERE id = ?",
        JsonMapper.shared()
            .writeValueAsString(
                all.stream()
                    .map(column -> Stored.of(column, yielding.get(column.slot()), typeOf(column)))
                    .toList()),
        measurement.id);
    database.run(
        "CREATE OR REPLACE VIEW "
            + Database.name(measurement.name())
            + " AS "
            + measurement.select(all, measurement.points(all, this::typeOf), this::inView));
  }

  /// A column of floats cannot hold the large integers of another measurement of a database, so the
  /// view has them in a second column.
  private String inView(Column column) {
    return measurement.hasExactCopies(typeOf(column))
        ? "%s, %s AS %s"
            .formatted(
                labeled(column), exactCopy(column), Database.name(label("exact", column.label())))
        : labeled(column);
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

  /// Returns the name of the column that has the integers which the floats of a field round.
  static String exactCopy(Column field) {
    return "x" + field.slot();
  }

  public static String labeled(Column column) {
    return sql(column) + " AS " + Database.name(column.label());
  }
}
