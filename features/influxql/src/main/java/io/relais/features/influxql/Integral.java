package io.relais.features.influxql;

import io.relais.rules.history.Snapshot.Area;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Combines the areas under the curve in each time bucket into the result of `integral()`. As in
/// InfluxDB, a straight line connects the last point of a bucket to the next point. The area under
/// that line is split where the earlier bucket ends, and the second part counts toward the next
/// point's bucket. Buckets without points get no row.
final class Integral {
  private Integral() {}

  /// @param areas the areas of one group, in any order
  /// @param starts the timestamps of the rows, indexed by bucket
  /// @return the rows in ascending order of time
  static List<Row> of(List<Area> areas, long[] starts, double unitNanos) {
    List<Area> sorted = areas.stream().sorted(Comparator.comparingInt(Area::bucket)).toList();
    List<Row> rows = new ArrayList<>();
    double carried = 0;
    for (int i = 0; i < sorted.size(); i++) {
      Area area = sorted.get(i);
      double sum = carried + area.valueNanos();
      if (i + 1 < sorted.size()) {
        Area next = sorted.get(i + 1);
        long border = starts[area.bucket() + 1];
        double before = border - area.lastNanos();
        double after = next.firstNanos() - border;
        double atBorder =
            area.lastValue() + (next.firstValue() - area.lastValue()) * before / (before + after);
        sum += (area.lastValue() + atBorder) / 2 * before;
        carried = (atBorder + next.firstValue()) / 2 * after;
      } else if (area.lastNanos() == starts[area.bucket()]) {
        break; // the last point is at the start of its bucket, so omit that row
      }
      rows.add(Row.of(starts[area.bucket()], sum / unitNanos));
    }
    return rows;
  }
}
