package io.relais.features.telemetry.imports;

import io.relais.rules.history.Column;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.History;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.TagFilter;
import io.relais.rules.history.ValueBudget;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import io.relais.storage.Message;
import io.relais.storage.table.ByteWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Divides the recent numbers of some fields between these fields and their successors in a data
/// rule. Each node has changed its rule at another message, so both fields are written again.
///
/// @param sinceMillis the time of the successors' first values, in milliseconds since 1970
public record FieldMove(String rule, List<Pair> fields, long sinceMillis) {
  /// How far a node's history may have been behind when its rule changed.
  private static final long BACKLOG_MILLIS = 10_000;

  private static final int ENTRY_BYTES = 128 << 10;
  private static final int VALUES_MAX = 1_000_000;

  /// Two fields that read the same value of a message.
  public record Pair(Rule.Mapping from, Rule.Mapping to) {}

  /// Leaves out an old field that reads something else than its successor.
  ///
  /// @param names the new field by the old one
  public static FieldMove of(Rule before, Rule after, Map<String, String> names, long sinceMillis) {
    List<Pair> pairs = new ArrayList<>();
    names.forEach(
        (oldName, newName) ->
            before.fields().stream()
                .filter(from -> from.name().equals(oldName) && from.scale() != 0)
                .flatMap(
                    from ->
                        after.fields().stream()
                            .filter(to -> to.name().equals(newName) && readAlike(from, to))
                            .map(to -> new Pair(from, to)))
                .findFirst()
                .ifPresent(pairs::add));
    return new FieldMove(after.name(), pairs, sinceMillis);
  }

  private static boolean readAlike(Rule.Mapping one, Rule.Mapping other) {
    return one.from().equals(other.from())
        && Objects.equals(one.template(), other.template())
        && one.map().equals(other.map());
  }

  /// Returns the entries that write the fields. They must precede the [#deletions] in the rule's
  /// stream.
  ///
  /// @param belowMillis a time up to which the history has all values
  public List<Message> copies(History history, long belowMillis) throws IOException {
    List<Message> entries = new ArrayList<>();
    var entry = new ByteWriter(256);
    for (Point point : history.read(snapshot -> points(snapshot, belowMillis)).orElse(List.of())) {
      ImportedPoints.write(point, entry);
      if (entry.length() >= ENTRY_BYTES) {
        entries.add(ImportedPoints.message(entry, true));
        entry.clear();
      }
    }
    if (entry.length() > 0) {
      entries.add(ImportedPoints.message(entry, true));
    }
    return entries;
  }

  public List<Deletion> deletions(long belowMillis) {
    return fields.stream()
        .flatMap(
            pair ->
                Stream.of(
                    new Deletion(TagFilter.ALL, pair.from.name(), sinceMillis, belowMillis),
                    new Deletion(
                        TagFilter.ALL, pair.to.name(), sinceMillis - BACKLOG_MILLIS, sinceMillis)))
        .toList();
  }

  private List<Point> points(Snapshot snapshot, long belowMillis) {
    List<Point> points = new ArrayList<>();
    for (Measurement measurement : snapshot.measurements()) {
      if (measurement.name().equalsIgnoreCase(rule)) {
        var scan =
            new Scan(
                measurement,
                List.of(List.copyOf(measurement.series().values())),
                TimeUnit.MILLISECONDS.toNanos(sinceMillis - BACKLOG_MILLIS),
                TimeUnit.MILLISECONDS.toNanos(belowMillis) - 1,
                null,
                new ValueBudget(VALUES_MAX));
        for (Pair pair : fields) {
          measurement
              .columns(Column.Kind.NUMBER)
              .forEach(column -> read(snapshot, scan, column, pair, points));
        }
      }
    }
    return points;
  }

  private void read(Snapshot snapshot, Scan scan, Column column, Pair pair, List<Point> to) {
    Rule.Mapping stored = column.name().equals(pair.from.name()) ? pair.from : pair.to;
    if (column.name().equals(stored.name())) {
      snapshot.points(
          scan,
          List.of(column),
          0,
          Snapshot.NO_LIMIT,
          false,
          (group, series, time, values) -> {
            double value = ((Number) Objects.requireNonNull(values[0])).doubleValue();
            to.add(new Point(time, series.tags(), List.of(placed(pair, stored, time, value))));
          });
    }
  }

  /// Returns a stored value as the field of its time would have recorded it.
  Point.Field placed(Pair pair, Rule.Mapping stored, long timeNanos, double value) {
    Rule.Mapping right =
        TimeUnit.NANOSECONDS.toMillis(timeNanos) < sinceMillis ? pair.from : pair.to;
    double sent = (value - stored.offset()) / stored.scale();
    return Point.Field.of(
        right.name(), stored.equals(right) ? value : sent * right.scale() + right.offset());
  }
}
