package io.relais.rules.history;

import io.relais.spi.Point;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads points from the node's history within one transaction. Query languages are implemented on
/// top of this internal interface.
///
/// A value is a `Double`, a `Long`, a `String` or null. Results arrive in no particular order.
/// Every method can throw [QueryException].
///
/// Owner: the query thread, during [History#read].
public interface Snapshot {
  /// The limit to pass in order to read all points.
  long NO_LIMIT = Long.MAX_VALUE;

  interface PointConsumer {
    /// @param group the group of series that the point belongs to, as an index into [Scan#groups]
    /// @param values one value for each requested field
    void accept(int group, Series series, long timeNanos, @Nullable Object[] values);
  }

  interface BucketConsumer {
    /// @param bucket an index into the start times of the buckets
    /// @param values one value for each requested aggregate
    void accept(int group, int bucket, @Nullable Object[] values);
  }

  /// The area under the curve of one group of series within one time bucket, with the first and the
  /// last point of that bucket.
  ///
  /// @param valueNanos the area under the lines between the points of this bucket, as value times
  ///   nanoseconds
  record Area(
      int bucket,
      long firstNanos,
      double firstValue,
      long lastNanos,
      double lastValue,
      double valueNanos) {}

  interface AreaConsumer {
    void accept(int group, Area area);
  }

  /// Returns the measurements of all data rules that read MQTT messages. For the rules that
  /// InfluxDB clients write to, use [#measurementsOf].
  List<Measurement> measurements();

  /// Returns the measurements that InfluxDB clients have written to the data rule named `database`.
  /// These measurements are stored together, distinguished by the tag
  /// [io.relais.rules.rule.Rule#MEASUREMENT_TAG]. Each returned measurement has only its own
  /// series, tags and fields. Its series still have that tag, but the tag is not listed as a
  /// column.
  default List<Measurement> measurementsOf(String database) {
    return List.of();
  }

  ValueType typeOf(Measurement measurement, Column field);

  /// Whether the integers 1 and 0 of a field stand for `true` and `false`.
  boolean isBoolean(Measurement measurement, Column field);

  /// Reads the points that have a value in at least one of the fields. The points of each group of
  /// series are counted from the oldest, or from the newest if `newest` is true.
  ///
  /// @param offset how many points of each group to skip
  /// @param end the index after the last point of each group to read, or [#NO_LIMIT]
  void points(
      Scan scan,
      List<Column> fields,
      long offset,
      long end,
      boolean newest,
      PointConsumer consumer);

  /// Whether the scan finds a value of any of the fields, as a point or in a 15-minute aggregate.
  boolean hasValues(Scan scan, List<Column> fields);

  /// Fails if points of these fields in the scan's time range have expired and remain only as
  /// 15-minute aggregates.
  ///
  /// @param purpose the part of the query that needs the individual points, for the error message
  void requirePoints(Scan scan, List<Column> fields, String purpose);

  /// Whether a stored 15-minute aggregate, which has replaced expired points, covers values from
  /// two of the time buckets. Such an aggregate cannot be divided between the buckets.
  boolean splitsSummary(Scan scan, long[] bucketStarts, Column field);

  /// Finds the new points that would lose values when they are written, because they fall into a
  /// period whose points have expired and remain only as a 15-minute aggregate.
  ///
  /// @return the indexes of these points in `points`
  BitSet findSummarized(String measurement, List<Point> points);

  /// Aggregates a field for each group of series and each time bucket that has values.
  ///
  /// @param bucketStarts ascending times in nanoseconds. The buckets must cover the scan's range
  void aggregate(
      Scan scan,
      long[] bucketStarts,
      Column field,
      List<Aggregate> aggregates,
      BucketConsumer consumer);

  /// Like [#aggregate], but for several fields in one scan, if that is faster than a scan for each
  /// field. A value is null in a bucket that lacks its field.
  ///
  /// @param fields the field of each aggregate
  /// @return false if nothing was read
  default boolean aggregateTogether(
      Scan scan,
      long[] bucketStarts,
      List<Column> fields,
      List<Aggregate> aggregates,
      BucketConsumer consumer) {
    return false;
  }

  /// Reads the area under the curve of a numeric field, for each group of series and each time
  /// bucket that has values.
  void areas(Scan scan, long[] bucketStarts, Column field, AreaConsumer consumer);

  /// Reads the points that a selector function, such as `MAX`, chooses in each group of series and
  /// each time bucket.
  ///
  /// @param fields the fields to read. The selector applies to the first field
  void select(
      Scan scan,
      long[] bucketStarts,
      Aggregate selector,
      List<Column> fields,
      PointConsumer consumer);

  /// Aborts the query if it has timed out. Long computations must call this regularly.
  void checkTimeout();
}
