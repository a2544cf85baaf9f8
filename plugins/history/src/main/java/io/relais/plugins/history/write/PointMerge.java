package io.relais.plugins.history.write;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.StoredPoints;
import io.relais.plugins.history.table.StoredPoints.Moment;
import io.relais.rules.history.PointSize;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Merges new rows with each other, and with the stored points that have the same series and time.
/// The last value of each field wins.
///
/// A small batch can touch any amount of stored data, so the stored points are rewritten in groups,
/// each in its own transaction. The caller records the batch as processed afterwards. After a
/// crash, the batch is therefore merged again, which gives the same result.
///
/// Owner: the history's writer, for one batch. Limits: a merged point has at most
/// [StoredPoints#BYTES_MAX].
final class PointMerge {
  private static final String TOO_LARGE =
      "A point would have more than %d MiB together with the stored point of its series and time; give it another time"
          .formatted(StoredPoints.BYTES_MAX >> 20);

  private final Database database;
  private final MeasurementWriter writer;
  private final Sink.Rejections rejections;
  private final Map<Moment, Row> merged = new LinkedHashMap<>();

  PointMerge(Database database, MeasurementWriter writer, Sink.Rejections rejections) {
    this.database = database;
    this.writer = writer;
    this.rejections = rejections;
  }

  /// Stores the rows for which a stored point exists.
  ///
  /// @param mayExist selects the rows for which a point may already exist. The other rows cost
  ///   nothing
  /// @return the remaining rows, which the caller must store, or null if nothing was stored because
  ///   too many stored points have the same timestamps
  @Nullable List<Row> run(List<Row> rows, Predicate<Row> mayExist) throws SQLException {
    Set<Moment> moments =
        rows.stream().filter(mayExist).map(Moment::of).collect(Collectors.toSet());
    if (moments.isEmpty()) {
      return rows;
    }
    StoredPoints.Found found = StoredPoints.find(database, writer.measurement, moments);
    if (!found.isComplete()) {
      return null;
    }
    for (Row row : rows) {
      merged.merge(Moment.of(row), row, this::joinedIfFits);
    }
    for (StoredPoints group : found.groups()) {
      if (group.isTooLarge()) {
        rejections.add(1, TOO_LARGE);
      } else {
        mergeWith(group);
      }
      group.moments().forEach(merged::remove);
    }
    return List.copyOf(merged.values());
  }

  private void mergeWith(StoredPoints stored) throws SQLException {
    Set<Moment> matched = new HashSet<>();
    List<Row> result = new ArrayList<>();
    stored.read(
        (moment, values) -> {
          Row replacement = requireNonNull(merged.get(moment));
          // Several stored points can have the same series and time, except in a data rule that
          // InfluxDB clients write to. The first of them receives the new values, and the others
          // lose their values for those fields.
          result.add(
              matched.add(moment)
                  ? joinedIfFits(replacement.with(values), replacement)
                  : replacement.with(without(values, replacement)));
        });
    result.removeIf(row -> row.point().fields().isEmpty());
    writer.replace(stored, result);
  }

  /// @return `earlier` if the joined row would be too large
  private Row joinedIfFits(Row earlier, Row later) {
    Row joined = joined(earlier.point().fields(), later);
    if (PointSize.ofValues(joined.point().fields()) <= StoredPoints.BYTES_MAX) {
      return joined;
    }
    rejections.add(1, TOO_LARGE);
    return earlier;
  }

  private static Row joined(List<Point.Field> values, Row replacement) {
    if (haveSameNames(values, replacement.point().fields())) {
      return replacement;
    }
    List<Point.Field> all = new ArrayList<>(without(values, replacement));
    all.addAll(replacement.point().fields());
    return replacement.with(all);
  }

  /// Recognizes a repeated write without hashing, if its fields are in the order of the table.
  private static boolean haveSameNames(List<Point.Field> stored, List<Point.Field> written) {
    if (stored.size() != written.size()) {
      return false;
    }
    for (int i = 0; i < stored.size(); i++) {
      if (!stored.get(i).name().equals(written.get(i).name())) {
        return false;
      }
    }
    return true;
  }

  private static List<Point.Field> without(List<Point.Field> values, Row replacement) {
    Set<String> replaced =
        replacement.point().fields().stream().map(Point.Field::name).collect(Collectors.toSet());
    return values.stream().filter(value -> !replaced.contains(value.name())).toList();
  }
}
