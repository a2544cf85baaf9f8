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
import io.relais.spi.Point;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Supplies the threshold and silence alarms with the latest recorded values and the open
/// incidents.
public record StoredPast(History history, Supplier<Map<Trouble.Origin, Alarm>> openIncidents)
    implements ValueAlarms.Past {
  @Override
  public Map<Trouble.Origin, Alarm> incidents() {
    return openIncidents.get();
  }

  @Override
  public List<Measurement> measurements() throws IOException {
    return history.queries().measurements();
  }

  @Override
  public void hiddenByForecasts(Measurement database, long futureNanos, Consumer<Point> to)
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
