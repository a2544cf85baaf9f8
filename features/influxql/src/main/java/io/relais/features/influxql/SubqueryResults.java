package io.relais.features.influxql;

import static java.util.Objects.requireNonNull;

import io.relais.features.influxql.SubqueryTable.Point;
import io.relais.rules.history.Aggregate;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lets a statement read the results of its subqueries as if they were stored points.
///
/// This class does not filter rows by the start of the statement's time range, because the
/// subqueries have already done so. A valid row can be timestamped before that start, because its
/// timestamp is the start of its `GROUP BY time()` bucket. Only rows before the enclosing
/// statement's first bucket are excluded.
///
/// Owner: the query thread. Limits: the rows count toward the number of values that the statement
/// may read.
final class SubqueryResults implements Snapshot {
  private interface BucketVisitor {
    /// @param points the points of the bucket, oldest first. Never empty
    void visit(int group, int bucket, List<Point> points);
  }

  private final Snapshot stored;
  private final Map<String, SubqueryTable> tables = new LinkedHashMap<>();

  /// @param stored the snapshot of the stored points, used only to check the timeout
  SubqueryResults(Snapshot stored) {
    this.stored = stored;
  }

  void add(ResultSeries result) {
    tables.computeIfAbsent(result.name(), SubqueryTable::new).add(result);
  }

  @Override
  public List<Measurement> measurements() {
    return List.copyOf(tables.values());
  }

  @Override
  public ValueType typeOf(Measurement measurement, Column field) {
    return ((SubqueryTable) measurement).typeOf(field.name());
  }

  @Override
  public boolean isBoolean(Measurement measurement, Column field) {
    return ((SubqueryTable) measurement).isBoolean(field.name());
  }

  @Override
  public void checkTimeout() {
    stored.checkTimeout();
  }

  @Override
  public boolean hasValues(Scan scan, List<Column> fields) {
    boolean[] isFound = {false};
    points(scan, fields, 0, 1, false, (group, series, time, values) -> isFound[0] = true);
    return isFound[0];
  }

  @Override
  public void requirePoints(Scan scan, List<Column> fields, String purpose) {}

  @Override
  public boolean splitsSummary(Scan scan, long[] bucketStarts, Column field) {
    return false;
  }

  @Override
  public BitSet findSummarized(String measurement, List<io.relais.spi.Point> points) {
    return new BitSet();
  }

  /// Passes the matching subquery rows to the consumer. As in InfluxDB, a row is included even if
  /// it has no value for any of `fields`.
  @Override
  public void points(
      Scan scan,
      List<Column> fields,
      long offset,
      long end,
      boolean newest,
      PointConsumer consumer) {
    Predicate<Point> filter = PointMatcher.of(scan.filter());
    for (int group = 0; group < scan.groups().size(); group++) {
      List<Point> points = matching(scan, group, filter);
      for (long i = offset; i < Math.min(end, points.size()); i++) {
        Point point = points.get((int) (newest ? points.size() - 1 - i : i));
        pass(scan, group, point, fields, consumer);
      }
    }
  }

  @Override
  public void aggregate(
      Scan scan,
      long[] bucketStarts,
      Column field,
      List<Aggregate> aggregates,
      BucketConsumer consumer) {
    ValueType type = typeOf(scan.measurement(), field);
    forEachBucket(
        scan,
        bucketStarts,
        field,
        (group, bucket, points) -> {
          @Nullable Object[] values = new Object[aggregates.size()];
          for (int i = 0; i < values.length; i++) {
            Aggregate aggregate = aggregates.get(i);
            values[i] = type.after(aggregate).convert(Reducer.reduce(aggregate, points, field));
          }
          scan.budget().chargeRow(values);
          consumer.accept(group, bucket, values);
        });
  }

  @Override
  public void areas(Scan scan, long[] bucketStarts, Column field, AreaConsumer consumer) {
    forEachBucket(
        scan,
        bucketStarts,
        field,
        (group, bucket, points) -> consumer.accept(group, Reducer.area(bucket, points, field)));
  }

  @Override
  public void select(
      Scan scan,
      long[] bucketStarts,
      Aggregate selector,
      List<Column> fields,
      PointConsumer consumer) {
    forEachBucket(
        scan,
        bucketStarts,
        fields.getFirst(),
        (group, bucket, points) -> {
          for (Point selected : Reducer.selectAll(selector, points, fields.getFirst())) {
            pass(scan, group, selected, fields, consumer);
          }
        });
  }

  private static void pass(
      Scan scan, int group, Point point, List<Column> fields, PointConsumer consumer) {
    @Nullable Object[] values = fields.stream().map(point::value).toArray();
    scan.budget().chargeRow(values);
    consumer.accept(group, point.series(), point.timeNanos(), values);
  }

  private void forEachBucket(Scan scan, long[] starts, Column field, BucketVisitor visitor) {
    Predicate<Point> filter =
        PointMatcher.of(scan.filter()).and(point -> point.value(field) != null);
    for (int group = 0; group < scan.groups().size(); group++) {
      Map<Integer, List<Point>> buckets = new TreeMap<>();
      for (Point point : matching(scan, group, filter)) {
        if (starts.length == 1 || point.timeNanos() >= starts[0]) {
          buckets
              .computeIfAbsent(
                  InputReader.bucketOf(point.timeNanos(), starts), unused -> new ArrayList<>())
              .add(point);
        }
      }
      for (int bucket : buckets.keySet()) {
        checkTimeout();
        visitor.visit(group, bucket, requireNonNull(buckets.get(bucket)));
      }
    }
  }

  /// Returns the points of one `GROUP BY` group that match the filter, oldest first.
  private List<Point> matching(Scan scan, int group, Predicate<Point> filter) {
    List<Point> points = new ArrayList<>();
    for (Series series : scan.groups().get(group)) {
      for (Point point : SubqueryTable.pointsOf(series)) {
        checkTimeout();
        if (point.timeNanos() <= scan.toNanos() && filter.test(point)) {
          points.add(point);
        }
      }
    }
    points.sort(Comparator.comparingLong(Point::timeNanos));
    return points;
  }
}
