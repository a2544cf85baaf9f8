package io.relais.rules.rule;

import io.relais.rules.rule.Unreadable.Reason;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Collects the time series data points that a data rule extracts from one message.
///
/// Owner: the thread that reads the message.
///
/// Limits: the constants below. Tags and field names are repeated in each point, so without limits
/// for the whole message, a small payload could become a huge batch.
public final class Points {
  public static final int TAGS_MAX = 16;
  private static final int TAG_CHARACTERS_MAX = 1_024;
  private static final int POINTS_MAX = 5_000;
  private static final int CHARACTERS_MAX = 2_000_000;

  /// A point under construction, whose values can still be maps, lists or any scalar (see [Trees]).
  public record Row(long timeNanos, SortedMap<String, String> tags, Map<String, Object> values) {
    /// Converts the row to a point. All values must have been converted by [Values].
    Point point() {
      var fields = new Field[values.size()];
      int at = 0;
      for (Map.Entry<String, Object> entry : values.entrySet()) {
        fields[at++] =
            switch (entry.getValue()) {
              case Double number -> Field.of(entry.getKey(), number);
              case Long integer -> Field.ofInteger(entry.getKey(), integer);
              case NoValue word -> word.toField(entry.getKey());
              case Object text -> Field.of(entry.getKey(), text.toString());
            };
      }
      return new Point(timeNanos, tags, List.of(fields));
    }
  }

  private final List<Row> rows = new ArrayList<>(1);

  /// The rows that can be merged, by time and tags. The key is a string because `HashMap` can sort
  /// colliding strings, which keeps lookups fast.
  private final Map<String, Row> merged = new HashMap<>();

  private int characters;
  private @Nullable String notFinite;
  private @Nullable Unreadable problem;
  private @Nullable Unreadable notice;

  public List<Row> rows() {
    return rows;
  }

  public List<Point> points() {
    List<Point> points = new ArrayList<>(rows.size());
    rows.forEach(row -> points.add(row.point()));
    return points;
  }

  /// Why a value or a larger part of the payload was left out of the data points, or null if
  /// nothing was.
  public @Nullable Unreadable problem() {
    return problem;
  }

  /// Why something was left out or truncated, or null if nothing was. Unlike a [#problem], a notice
  /// does not make the message count as failed, even if the message yields no point.
  public @Nullable Unreadable notice() {
    return notice;
  }

  void onNotice(Reason reason, String detail) {
    if (notice == null) {
      notice = new Unreadable(reason, detail);
    }
  }

  void onLeftOut(@Nullable Unreadable cause) {
    problem = problem == null ? cause : problem;
  }

  public void put(Map<String, Object> values, String name, @Nullable Object value)
      throws Unreadable {
    if (value instanceof Double number && !Double.isFinite(number)) {
      notFinite = name;
    } else if (value != null) {
      spend(name.length() + (value instanceof String text ? text.length() : 0));
      values.put(name, value);
      limitFields(values);
    }
  }

  /// @param merges whether to merge the row into an earlier row with the same time and tags
  public void add(Row row, boolean merges) throws Unreadable {
    limit(row.tags.size(), TAGS_MAX, "A point has more than %,d tags.");
    int length = 0;
    for (Map.Entry<String, String> tag : row.tags.entrySet()) {
      limit(
          tag.getKey().length(), Rule.NAME_MAX, "The name of a tag has more than %,d characters.");
      length += tag.getKey().length() + tag.getValue().length();
    }
    limit(length, TAG_CHARACTERS_MAX, "The tags of a point have more than %,d characters.");
    spend(length);
    Row same = merges ? merged.putIfAbsent(key(row), row) : null;
    if (same == null) {
      rows.add(row);
      limit(rows.size(), POINTS_MAX, "The payload has more than %,d points.");
    } else {
      same.values.putAll(row.values);
      limitFields(same.values);
    }
  }

  private static String key(Row row) {
    StringBuilder key = new StringBuilder().append(row.timeNanos);
    row.tags.forEach((name, value) -> key.append('\n').append(name).append('\n').append(value));
    return key.toString();
  }

  /// Returns this object after all points have been added.
  ///
  /// @throws Unreadable if there is no point because values were left out as invalid
  Points finish() throws Unreadable {
    if (rows.isEmpty() && problem != null) {
      throw problem;
    }
    if (rows.isEmpty() && notFinite != null) {
      throw new Unreadable(
          Reason.INVALID_NUMBER, "The field \"" + notFinite + "\" is not a finite number.");
    }
    return this;
  }

  private void spend(int length) throws Unreadable {
    characters += length;
    limit(
        characters,
        CHARACTERS_MAX,
        "The tags, names and strings of the points have more than %,d characters.");
  }

  private static void limitFields(Map<String, Object> values) throws Unreadable {
    limit(
        values.size(),
        Rule.FIELDS_MAX,
        "A point has more than %,d fields. List the fields to keep in the rule, or the parts to ignore.");
  }

  static void limit(int count, int max, String sentence) throws Unreadable {
    if (count > max) {
      throw new Unreadable(Reason.TOO_LARGE, String.format(Locale.ROOT, sentence, max));
    }
  }
}
