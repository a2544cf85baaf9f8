package io.relais.plugins.history.table;

import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import io.relais.rules.rule.Rule;
import java.util.BitSet;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The fields that have values in each InfluxDB measurement of a database. The check of a write
/// looks up field types here, so that it need not walk the series.
///
/// Owner: the history's writer. Any thread may call [#has], because a stored set never changes.
public final class FieldsInUse {
  // sets of `Column.slot`, by measurement name
  private volatile Map<String, BitSet> slots = new ConcurrentHashMap<>();

  /// Call this when a series is new, or has a new field.
  public void add(StoredSeries series) {
    add(series, slots);
  }

  public void rebuild(Collection<StoredSeries> all) {
    Map<String, BitSet> rebuilt = new ConcurrentHashMap<>();
    all.forEach(series -> add(series, rebuilt));
    slots = rebuilt;
  }

  private static void add(StoredSeries series, Map<String, BitSet> to) {
    String measurement = Series.tag(series.key(), Rule.MEASUREMENT_TAG);
    if (measurement != null) {
      var used = new BitSet();
      series.values().forEach(value -> used.set(value.column().slot()));
      used.or(to.getOrDefault(measurement, used));
      to.put(measurement, used);
    }
  }

  public boolean has(String measurement, Column field) {
    BitSet used = slots.get(measurement);
    return used != null && used.get(field.slot());
  }
}
