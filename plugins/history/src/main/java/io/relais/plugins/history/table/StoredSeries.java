package io.relais.plugins.history.table;

import io.relais.node.loader.Value;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import io.relais.rules.rule.PlainValue;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A series: the tags that its points share, and the newest value of each field.
///
/// Owner: the history's writer. Any thread may read.
public final class StoredSeries implements Series {
  public static final int TEXT_CHARS_MAX = 100;

  public final int id;
  private final String key;
  private long newestNanos; // used only by the writer
  // indexed by column number (`Column.slot`)
  private volatile @Nullable Value[] latest = new Value[0];

  public StoredSeries(int id, String key) {
    this.id = id;
    this.key = key;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public SortedMap<String, String> tags() {
    return Series.tags(key);
  }

  @Override
  public List<Value> latest() {
    Map<String, Value> byField = new TreeMap<>();
    for (Value value : values()) {
      byField.merge(value.column().name(), value, (a, b) -> a.timeNanos() > b.timeNanos() ? a : b);
    }
    return List.copyOf(byField.values());
  }

  /// Returns the latest value of each column.
  public List<Value> values() {
    return Arrays.stream(latest).filter(Objects::nonNull).toList();
  }

  public @Nullable Value latest(Column column) {
    @Nullable Value[] all = latest;
    return column.slot() < all.length ? all[column.slot()] : null;
  }

  public boolean has(@Nullable Column column) {
    @Nullable Value[] all = latest;
    return column != null && column.slot() < all.length && all[column.slot()] != null;
  }

  /// Whether the series may already have a point with this timestamp.
  public boolean reaches(long timeNanos) {
    return timeNanos <= newestNanos;
  }

  /// Records a value as the latest, unless a newer one is known.
  ///
  /// @param futureNanos a known value later than this time is assumed to come from a wrong clock,
  ///   and is replaced
  /// @return the estimated additional heap usage of the series, in bytes
  public int updateLatest(
      Column column, long timeNanos, double number, @Nullable String text, long futureNanos) {
    newestNanos = Math.max(newestNanos, timeNanos);
    int slot = column.slot();
    @Nullable Value[] all = latest;
    int added = Math.max(0, slot + 1 - all.length);
    if (added > 0) {
      all = Arrays.copyOf(all, slot + 1);
      latest = all;
    }
    Value before = all[slot];
    if (before == null || before.timeNanos() <= timeNanos || before.timeNanos() > futureNanos) {
      all[slot] = new Value(column, timeNanos, number, text == null ? null : beginning(text));
    }
    return before == null ? 4 * added + heapBytes(column.kind()) : 0;
  }

  /// Moves the latest values of a field back before a point's time, so that the point replaces
  /// them, whether they are numbers or strings.
  ///
  /// @return by how many nanoseconds the latest of them was ahead
  public long backdateLatest(String field, long timeNanos) {
    long aheadNanos = 0;
    for (Value value : latest) {
      if (value != null && value.timeNanos() >= timeNanos && value.column().name().equals(field)) {
        aheadNanos = Math.max(aheadNanos, value.timeNanos() - timeNanos);
        latest[value.column().slot()] =
            new Value(value.column(), timeNanos - 1, value.number(), value.text());
      }
    }
    return aheadNanos;
  }

  /// Whether a latest value may be only the beginning of a string, or a rounded integer.
  public static boolean mayBeApproximate(Value value) {
    String text = value.text();
    return text == null
        ? Math.abs(value.number()) >= (double) PlainValue.EXACT_MAX
        : text.length() >= TEXT_CHARS_MAX - 1;
  }

  private static String beginning(String text) {
    if (text.length() <= TEXT_CHARS_MAX) {
      return text;
    }
    return text.substring(
        0, TEXT_CHARS_MAX - (Character.isLowSurrogate(text.charAt(TEXT_CHARS_MAX)) ? 1 : 0));
  }

  public boolean hasLatestIn(Column column, TimeRange range) {
    Value value = latest(column);
    return value != null && range.containsNanos(value.timeNanos());
  }

  /// @param value the latest value, or null if the series no longer has values in this column
  void setLatest(Column column, @Nullable Value value) {
    latest[column.slot()] = value;
  }

  public long heapBytes() {
    return 130
        + 2L * key.length()
        + 4L * latest.length
        + values().stream().mapToLong(value -> heapBytes(value.column().kind())).sum();
  }

  /// Returns the estimated heap usage of one latest value.
  public static int heapBytes(Column.Kind kind) {
    return kind == Column.Kind.TEXT ? 80 + 2 * TEXT_CHARS_MAX : 40;
  }
}
