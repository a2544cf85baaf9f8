package io.relais.telemetry.rule;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.telemetry.rule.Unreadable.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Collects the points of one message. Chooses, renames and scales their fields.
///
/// Owner: the thread that reads the message.
///
/// Limits: the constants below. Tags and names repeat in each point, so without the limits for the
/// whole message, a small payload could become a huge batch.
final class Points {
  static final int TAGS_MAX = 16;
  private static final int TAG_CHARACTERS_MAX = 1_024;
  private static final int TEXT_MAX = 1_024;
  private static final int POINTS_MAX = 5_000;
  private static final int VALUES_MAX = 100_000;
  private static final int CHARACTERS_MAX = 2_000_000;

  private final Rule rule;
  private final Map<String, Rule.Mapping> mappings;
  private final NamedFilter filter;
  private final NamedFilter.Match topic;
  private final long arrivalNanos;
  private final List<Row> rows = new ArrayList<>();

  /// By time and tags. The key is a string, because a hash map sorts strings that collide.
  private final Map<String, Row> lines = new HashMap<>();

  private int values;
  private int characters;
  private @Nullable String notFinite;

  // The point that is being read.
  private Map<String, Field> fields = new LinkedHashMap<>();
  private @Nullable String time;

  private record Row(long timeNanos, SortedMap<String, String> tags, Map<String, Field> fields) {}

  Points(
      Rule rule,
      Map<String, Rule.Mapping> mappings,
      NamedFilter filter,
      String topic,
      long arrivalNanos) {
    this.rule = rule;
    this.mappings = mappings;
    this.filter = filter;
    this.topic = filter.read(topic);
    this.arrivalNanos = arrivalNanos;
  }

  boolean hasTimeField() {
    return rule.timeField() != null;
  }

  boolean isTime(String path) {
    return path.equals(rule.timeField());
  }

  /// Of two times for a point, the first one counts.
  void time(String text) {
    if (time == null) {
      time = text;
    }
  }

  /// Counts a value of the payload, whether the rule keeps it or not.
  void count() throws Unreadable {
    limit(++values, VALUES_MAX, "The payload has more than %,d values.");
  }

  /// @param path the name in the payload; empty for a plain value
  void number(String path, double number) throws Unreadable {
    Rule.Mapping mapping = mapping(path);
    if (mapping == null) {
      return;
    }
    double scaled = number * mapping.scale() + mapping.offset();
    if (Double.isFinite(scaled)) {
      add(Field.of(mapping.name(), scaled));
    } else {
      notFinite = mapping.name();
    }
  }

  void text(String path, String text) throws Unreadable {
    Rule.Mapping mapping = mapping(path);
    if (mapping != null) {
      String kept = Texts.value(Texts.cut(text, TEXT_MAX));
      spend(kept.length());
      add(Field.of(mapping.name(), kept));
    }
  }

  private Rule.@Nullable Mapping mapping(String path) throws Unreadable {
    String prefix = topic.field();
    limit(prefix.length(), Rule.NAME_MAX, "The level {field} has more than %,d characters.");
    String name;
    if (path.isEmpty()) {
      name = prefix.isEmpty() ? "value" : prefix;
    } else {
      name = prefix.isEmpty() ? path : prefix + "." + path;
    }
    if (name.length() > Rule.NAME_MAX) {
      return null;
    }
    name = Texts.name(name);
    Rule.Mapping listed = mappings.get(name);
    return listed == null && (mappings.isEmpty() || rule.otherFields() && !isTarget(name))
        ? new Rule.Mapping(name, name, 1, 0)
        : listed;
  }

  /// Whether a listed field is stored under this name. No other field may overwrite it.
  private boolean isTarget(String name) {
    return rule.fields().stream().anyMatch(listed -> listed.name().equals(name));
  }

  private void add(Field field) throws Unreadable {
    spend(field.name().length());
    fields.put(field.name(), field);
    limitFields(fields);
  }

  void endPoint() throws Unreadable {
    Row row = take(topic.tags());
    if (row != null) {
      keep(row);
    }
  }

  /// Ends a point that has tags of its own. Lines with the same tags and time are one point.
  void endLine(SortedMap<String, String> tags) throws Unreadable {
    tags.keySet().removeIf(filter::givesTag);
    tags.putAll(topic.tags());
    Row row = take(tags);
    if (row == null) {
      return;
    }
    StringBuilder key = new StringBuilder().append(row.timeNanos());
    tags.forEach((name, value) -> key.append('\n').append(name).append('\n').append(value));
    Row same = lines.putIfAbsent(key.toString(), row);
    if (same == null) {
      keep(row);
    } else {
      same.fields().putAll(row.fields());
      limitFields(same.fields());
    }
  }

  private @Nullable Row take(SortedMap<String, String> tags) throws Unreadable {
    String written = time;
    time = null;
    if (fields.isEmpty()) {
      return null;
    }
    if (written == null && hasTimeField()) {
      throw new Unreadable(
          Reason.INVALID_TIME,
          "The time field \"" + rule.timeField() + "\" is missing in the payload.");
    }
    limit(tags.size(), TAGS_MAX, "A point has more than %,d tags.");
    int length = 0;
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      limit(
          tag.getKey().length(), Rule.NAME_MAX, "The name of a tag has more than %,d characters.");
      length += tag.getKey().length() + tag.getValue().length();
    }
    limit(length, TAG_CHARACTERS_MAX, "The tags of a point have more than %,d characters.");
    spend(length);
    Row row =
        new Row(
            written == null
                ? arrivalNanos
                : PayloadTime.nanos(written, rule.timeUnit(), arrivalNanos),
            tags,
            fields);
    fields = new LinkedHashMap<>();
    return row;
  }

  private void keep(Row row) throws Unreadable {
    rows.add(row);
    limit(rows.size(), POINTS_MAX, "The payload has more than %,d points.");
  }

  List<Point> finish() throws Unreadable {
    if (rows.isEmpty() && notFinite != null) {
      throw new Unreadable(
          Reason.INVALID_NUMBER, "The field \"" + notFinite + "\" is not a finite number.");
    }
    List<Point> points = new ArrayList<>(rows.size());
    for (Row row : rows) {
      points.add(new Point(row.timeNanos(), row.tags(), List.copyOf(row.fields().values())));
    }
    return points;
  }

  private void spend(int length) throws Unreadable {
    characters += length;
    limit(
        characters,
        CHARACTERS_MAX,
        "The tags, names and texts of the points have more than %,d characters.");
  }

  private static void limitFields(Map<String, Field> fields) throws Unreadable {
    limit(
        fields.size(),
        Rule.FIELDS_MAX,
        "A point has more than %,d fields. List the fields to keep in the rule.");
  }

  private static void limit(int count, int max, String sentence) throws Unreadable {
    if (count > max) {
      throw new Unreadable(Reason.TOO_LARGE, String.format(Locale.ROOT, sentence, max));
    }
  }
}
