package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNull;

import io.relais.api.Alarm;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.Aggregate;
import io.relais.rules.history.Column;
import io.relais.rules.history.History;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.spi.Point;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Supplies the threshold and silence alarms with the latest recorded values and the open
/// incidents.
public record StoredPast(
    History history, Supplier<Map<Trouble.Origin, Alarm>> openIncidents, Clock clock)
    implements ValueAlarms.Past {
  @Override
  public Map<Trouble.Origin, Alarm> incidents() {
    return openIncidents.get();
  }

  @Override
  public Map<String, List<Point>> latest(Collection<Rule> rules) throws IOException {
    Map<String, Rule> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    rules.forEach(rule -> byName.put(rule.name(), rule));
    Map<String, List<Point>> latest = new HashMap<>();
    if (!byName.isEmpty()) {
      for (Measurement measurement : history.queries().measurements()) {
        Rule rule = byName.get(measurement.name());
        if (rule != null) {
          latest.put(rule.name(), latest(measurement, rule));
        }
      }
    }
    return latest;
  }

  private List<Point> latest(Measurement measurement, Rule rule) throws IOException {
    List<Point> points = new ArrayList<>();
    if (rule.isDatabase()) {
      long futureMillis = clock.millis() + SeriesState.FUTURE_MILLIS;
      hiddenByForecasts(measurement, TimeUnit.MILLISECONDS.toNanos(futureMillis), points::add);
    }
    var filter = new NamedFilter(rule.filter());
    for (Series series : measurement.series().values()) {
      SortedMap<String, String> tags = series.tags();
      for (Series.Value value : filter.fits(tags) ? series.latest() : List.<Series.Value>of()) {
        var field = new Point.Field(value.column().name(), value.number(), value.text());
        if (isReading(field, rule)) {
          points.add(new Point(value.timeNanos(), tags, List.of(field)));
        }
      }
    }
    return points;
  }

  /// A word like `unavailable` is no reading, unless the field is declared to hold text.
  private static boolean isReading(Point.Field field, Rule rule) {
    return field.text() == null
        || !Quantities.isNoValue(field.text())
        || rule.isDatabase()
        || rule.fields().stream()
            .anyMatch(known -> known.type() == Rule.Type.TEXT && known.name().equals(field.name()));
  }

  /// Passes on the current value of each numeric field whose latest value is a forecast, meaning
  /// that its timestamp is after `futureNanos`. The current value is the last value up to that
  /// time.
  private void hiddenByForecasts(Measurement database, long futureNanos, Consumer<Point> to)
      throws IOException {
    Map<Column, List<List<Series>>> groups = new HashMap<>();
    for (Series series : database.series().values()) {
      for (Series.Value value : series.latest()) {
        if (value.timeNanos() > futureNanos && value.text() == null) {
          groups.computeIfAbsent(value.column(), unused -> new ArrayList<>()).add(List.of(series));
        }
      }
    }
    for (Map.Entry<Column, List<List<Series>>> field : groups.entrySet()) {
      // The scan needs no value limit, because the result has at most one row for each series.
      var scan =
          new Scan(
              database, field.getValue(), 0, futureNanos, null, new ValueBudget(Integer.MAX_VALUE));
      history.read(snapshot -> last(snapshot, scan, field.getKey())).orElse(List.of()).forEach(to);
    }
  }

  private static List<Point> last(Snapshot snapshot, Scan scan, Column field) {
    List<Point> points = new ArrayList<>();
    snapshot.select(
        scan,
        new long[] {0},
        new Aggregate(Aggregate.Kind.LAST, 0),
        List.of(field),
        (group, series, time, values) ->
            points.add(
                new Point(
                    time,
                    series.tags(),
                    List.of(
                        Point.Field.of(
                            field.name(), ((Number) requireNonNull(values[0])).doubleValue())))));
    return points;
  }
}
