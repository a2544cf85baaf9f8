package io.relais.features.telemetry.imports;

import io.relais.spi.Point;
import io.relais.telemetry.history.Column;
import io.relais.telemetry.history.Measurement;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.PayloadTime;
import io.relais.telemetry.rule.PlainValue;
import io.relais.telemetry.rule.Points;
import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.rule.Texts;
import io.relais.telemetry.rule.Trees;
import io.relais.telemetry.rule.Unreadable;
import io.relais.telemetry.rule.Unreadable.Reason;
import io.relais.telemetry.rule.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Turns the rows of a file into points. Its columns have the names and units of the history, so
/// the rule gives them only their types and maps.
///
/// Owner: one pass over a file.
final class RowPoints {
  private static final List<String> TIME_COLUMNS =
      List.of("time", "_time", "timestamp", "datetime", "last_changed", "ts", "date");

  private final List<String> timeColumns;
  private final PayloadTime times;
  private final Set<String> needed;
  private final Set<String> tags = new HashSet<>();
  private final Map<String, String> fixedTags = new HashMap<>();
  private final Map<String, Rule.Mapping> fields = new HashMap<>();
  private final long nowNanos;
  private long lastNanos;
  private int direction;
  private Map<String, String> lastTags = Map.of();

  /// @param stored what the history has of the rule; null: nothing
  RowPoints(Rule rule, @Nullable Measurement stored, Import.Options options, long nowMillis) {
    nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
    timeColumns = options.timeColumn() == null ? TIME_COLUMNS : List.of(options.timeColumn());
    times =
        new PayloadTime(
            null,
            options.zone() == null ? rule.layout().timeZone() : options.zone(),
            options.timeFormat());
    needed = new TreeSet<>(new NamedFilter(rule.filter()).tags());
    for (String tag : options.tags()) {
      String[] parts = tag.split(":", 2);
      if (parts.length == 1) {
        needed.add(tag);
      } else {
        fixedTags.put(parts[0], parts[1]);
      }
    }
    tags.addAll(needed);
    tags.add("entity_id"); // as Home Assistant exports it

    tags.addAll(rule.layout().tags());
    needed.removeAll(fixedTags.keySet());
    rule.fields().forEach(one -> fields.put(one.name(), field(one.name(), one.type(), one.map())));
    if (stored != null) {
      stored.columns(Column.Kind.TAG).forEach(one -> tags.add(one.name()));
      stored
          .columns(Column.Kind.NUMBER)
          .forEach(
              one -> fields.putIfAbsent(one.label(), field(one.name(), Rule.Type.AUTO, Map.of())));
      stored
          .columns(Column.Kind.TEXT)
          .forEach(
              one -> fields.putIfAbsent(one.label(), field(one.name(), Rule.Type.TEXT, Map.of())));
    }
  }

  private static Rule.Mapping field(String name, Rule.Type type, Map<String, Double> map) {
    return new Rule.Mapping(name, name, 1, 0, type, map);
  }

  boolean isTime(String column) {
    return timeColumns.stream().anyMatch(column::equalsIgnoreCase);
  }

  /// @return no point if the row has no value
  List<Point> read(Map<?, ?> cells) throws Unreadable {
    for (String tag : needed) {
      if (!cells.containsKey(tag)) {
        throw new Unreadable(
            Reason.INVALID_PAYLOAD,
            "There is no column for the tag %1$s. Add one, or give all rows a tag like %1$s:kitchen."
                .formatted(tag));
      }
    }
    Map<?, ?> rest = new LinkedHashMap<>(cells);
    String time = takeTime(rest);
    var row = new Points.Row(0, new TreeMap<>(), new LinkedHashMap<>());
    var points = new Points();
    for (Map.Entry<?, ?> cell : rest.entrySet()) {
      String name = Texts.name(cell.getKey().toString());
      Object value = cell.getValue();
      if (!Rule.isName(name)) {
        throw new Unreadable(
            Reason.TOO_LARGE, "The name of a column has more than 200 characters.");
      }
      if (value != null && tags.contains(name)) {
        row.tags().put(name, Texts.name(Trees.text(value)));
      } else if (value != null) {
        Rule.Mapping field =
            fields.computeIfAbsent(name, _ -> field(name, Rule.Type.AUTO, Map.of()));
        points.put(row.values(), field.name(), convert(value, field));
      }
    }
    row.tags().putAll(fixedTags);
    row.tags().values().removeIf(String::isEmpty);
    long nanos = nanos(time, row.tags());
    if (!row.values().isEmpty()) {
      points.add(new Points.Row(nanos, row.tags(), row.values()), false);
    }
    return points.points();
  }

  /// In the hour that comes twice, a file goes on in its direction.
  private long nanos(String time, Map<String, String> series) throws Unreadable {
    long nanos = times.nanos(time, nowNanos, lastNanos);
    if (nanos == lastNanos
        ? series.equals(lastTags)
        : Long.signum(nanos - lastNanos) == -direction) {
      nanos = times.nanos(time, nowNanos, nanos + direction * TimeUnit.HOURS.toNanos(1));
    }
    direction = nanos == lastNanos ? direction : Long.signum(nanos - lastNanos);
    lastNanos = nanos;
    lastTags = series;
    return nanos;
  }

  private static @Nullable Object convert(Object value, Rule.Mapping field) throws Unreadable {
    if (value instanceof PlainValue(String text)
        && Texts.isNumber(text)
        && !Texts.isQuantity(text)
        && !text.contains("+")
        && !text.contains("-")) {
      return Values.convert(text, field, true, false); // an ID like 007
    }
    return Values.convert(
        Trees.isContainer(value) ? Trees.json(value) : value,
        field,
        true,
        value instanceof PlainValue);
  }

  /// Loggers often write the date and the time of day into two columns.
  private String takeTime(Map<?, ?> cells) throws Unreadable {
    for (String name : timeColumns) {
      String time = take(cells, name);
      if (time != null) {
        int colon = time.indexOf(':');
        String date = colon == 1 || colon == 2 ? take(cells, "date") : null;
        String hour =
            colon < 0
                    && cells.entrySet().stream()
                        .anyMatch(
                            one ->
                                "hour".equalsIgnoreCase(one.getKey().toString())
                                    && String.valueOf(one.getValue()).contains(":"))
                ? take(cells, "hour")
                : null;
        if (hour != null) {
          return time + " " + hour;
        }
        return date == null ? time : date + " " + time;
      }
    }
    throw new Unreadable(Reason.INVALID_TIME, "It has nothing in the time column.");
  }

  private static @Nullable String take(Map<?, ?> cells, String column) {
    for (Object name : cells.keySet()) {
      if (column.equalsIgnoreCase(name.toString())) {
        Object value = cells.remove(name);
        return value == null ? null : Trees.text(value);
      }
    }
    return null;
  }
}
