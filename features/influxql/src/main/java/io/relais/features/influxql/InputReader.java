package io.relais.features.influxql;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.relais.features.influxql.Expression.Reference;
import io.relais.rules.history.Aggregate;
import io.relais.rules.history.Column;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the inputs from which a [Projection] computes the result columns: the function results,
/// fields and tags of one measurement. The history filters and aggregates the points. This class
/// then fills empty buckets and applies transformations like `derivative()`.
///
/// Owner: the query thread.
final class InputReader {
  /// A function that aggregates a field.
  ///
  /// @param rows receives the result
  private record Aggregation(FieldFunction function, Column field, GroupedRows rows) {
    Aggregate aggregate() {
      return requireNonNull(function.aggregate());
    }
  }

  private final Statement.Select statement;
  private final Snapshot snapshot;
  private final Scan scan;
  private final @Nullable TimeBuckets buckets;
  private final Schema schema;
  private final Schema.Table table;

  /// @param buckets the time buckets, or null if the statement does not group by time
  InputReader(
      Statement.Select statement,
      Snapshot snapshot,
      Scan scan,
      @Nullable TimeBuckets buckets,
      Schema schema,
      Schema.Table table) {
    this.statement = statement;
    this.snapshot = snapshot;
    this.scan = scan;
    this.buckets = buckets;
    this.schema = schema;
    this.table = table;
  }

  /// Reads the input rows of the projection. As in InfluxDB, `LIMIT` and `OFFSET` apply to each
  /// function separately.
  ///
  /// @return one element per function. If the statement returns individual points instead, a single
  ///   element in which each row has the values of all inputs
  List<GroupedRows> read(Projection projection) {
    if (projection.functions.isEmpty()) {
      return List.of(rawRows(projection.references, statement.rows()));
    }
    if (projection.functions.getFirst().returnsSeveralRows()) {
      return List.of(severalRows(projection.functions.getFirst(), projection.references));
    }
    if (projection.hasSingleSelector() && (buckets == null || !projection.references.isEmpty())) {
      return List.of(selectedRows(projection.functions.getFirst(), projection.references));
    }
    Map<FieldFunction, GroupedRows> rows = new LinkedHashMap<>();
    // Functions that read the same number of earlier buckets can share a scan.
    Map<Integer, List<Aggregation>> byRange = new LinkedHashMap<>();
    for (FieldFunction function : projection.functions) {
      Column field = columnOf(function);
      boolean isRaw = function.aggregate() == null;
      GroupedRows input = field != null && isRaw ? rawInput(function) : new GroupedRows();
      if (field != null && function.isIntegral()) {
        input = integralRows(function, field);
      } else if (field != null && !isRaw) {
        byRange
            .computeIfAbsent(function.earlierBuckets(), unused -> new ArrayList<>())
            .add(new Aggregation(function, field, input));
      }
      rows.put(function, input);
    }
    byRange.forEach((earlierBuckets, all) -> aggregate(withEarlierBuckets(earlierBuckets), all));
    rows.forEach(
        (function, input) ->
            input.replace(values -> statement.rows().of(transform(function, values))));
    return List.copyOf(rows.values());
  }

  private List<Row> transform(FieldFunction function, List<Row> input) {
    List<Row> rows = input;
    for (Transformation transformation : function.transformations()) {
      snapshot.checkTimeout();
      rows = transformation.apply(rows);
    }
    return rows;
  }

  /// @return null if this measurement has no values for the function
  private @Nullable Column columnOf(FieldFunction function) {
    Column column = schema.column(table, function.field());
    return column != null && (column.kind() == Column.Kind.NUMBER || function.acceptsStrings())
        ? column
        : null;
  }

  // ---- points

  /// Reads the raw points for a function like `non_negative_difference(field)`. Such a function may
  /// drop any number of points, so this reads more and more points until the function's output
  /// satisfies `LIMIT`.
  private GroupedRows rawInput(FieldFunction function) {
    long neededRows = statement.rows().end();
    List<Reference> field = List.of(function.field());
    for (long count = neededRows; count < scan.budget().remaining(); count *= 4) {
      var page = new Statement.Page(count + 1, 0);
      GroupedRows input = rawRows(field, page);
      if (input.allMatch(
          rows -> rows.size() < page.limit() || transform(function, rows).size() >= neededRows)) {
        return input;
      }
    }
    return rawRows(field, new Statement.Page(0, 0));
  }

  private GroupedRows rawRows(List<Reference> references, Statement.Page page) {
    var rows = new GroupedRows();
    List<Column> fields = fieldsOf(references);
    if (fields.isEmpty()) {
      return rows;
    }
    // Fail if only precomputed aggregates remain for part of the time range, because a chart would
    // silently omit that part. Skip this check if the query has no time range or wants only the
    // newest points.
    boolean wantsNewest = statement.isDescending() && page.limit() > 0;
    if (!wantsNewest
        && (scan.fromNanos() != WhereClause.NO_START || scan.toNanos() != WhereClause.NO_END)) {
      snapshot.requirePoints(scan, fields, "a query without an aggregate");
    }
    snapshot.points(
        scan,
        fields,
        page.offset(),
        page.end(),
        statement.isDescending(),
        collector(references, rows, time -> time));
    rows.sortByTime(statement.isDescending());
    return rows;
  }

  private GroupedRows selectedRows(FieldFunction function, List<Reference> others) {
    var rows = new GroupedRows();
    Column field = columnOf(function);
    if (field == null) {
      return rows;
    }
    Aggregate selector = requireNonNull(function.aggregate());
    List<Reference> references =
        Stream.concat(Stream.of(function.field()), others.stream()).toList();
    long[] starts = bucketStarts(scan, field);
    snapshot.select(
        scan,
        starts,
        selector,
        fieldsOf(references),
        collector(
            references, rows, time -> buckets == null ? time : starts[bucketOf(time, starts)]));
    sortAndFill(rows, starts, field, selector);
    rows.replace(statement.rows()::of);
    return rows;
  }

  /// Returns the rows of `distinct()`, `top()` or `bottom()`. `fill()` never applies to these rows.
  private GroupedRows severalRows(FieldFunction function, List<Reference> others) {
    var rows = new GroupedRows();
    Column field = columnOf(function);
    if (field == null) {
      return rows;
    }
    Aggregate selector = requireNonNull(function.aggregate());
    List<Reference> references =
        Stream.concat(Stream.of(function.field()), others.stream()).toList();
    long[] starts = bucketStarts(scan, field);
    Snapshot.PointConsumer collector = collector(references, rows, time -> time);
    if (function.tags().isEmpty()) {
      snapshot.select(scan, starts, selector, fieldsOf(references), collector);
    } else {
      selectForEachTagValue(function, starts, fieldsOf(references), collector);
    }
    rows.replace(
        chosen ->
            statement
                .rows()
                .of(SeveralRows.arrange(chosen, selector, starts, statement.isDescending())));
    return rows;
  }

  /// Reads the largest or smallest point for each combination of the function's tag values.
  private void selectForEachTagValue(
      FieldFunction function, long[] starts, List<Column> fields, Snapshot.PointConsumer consumer) {
    if (function.tags().stream().anyMatch(schema::isField)) {
      throw new QueryException(
          "only tags can stand between the field and the number in top() and bottom()");
    }
    List<List<Series>> parts = new ArrayList<>();
    List<Integer> groupOfPart = new ArrayList<>();
    for (int group = 0; group < scan.groups().size(); group++) {
      Map<List<Object>, List<Series>> byValues = new LinkedHashMap<>();
      for (Series series : scan.groups().get(group)) {
        byValues
            .computeIfAbsent(
                Arrays.asList(tagsOf(series, function.tags()).values), unused -> new ArrayList<>())
            .add(series);
      }
      parts.addAll(byValues.values());
      groupOfPart.addAll(Collections.nCopies(byValues.size(), group));
    }
    var best = new Aggregate(requireNonNull(function.aggregate()).kind(), 1);
    snapshot.select(
        scan.withGroups(parts),
        starts,
        best,
        fields,
        (part, series, time, values) ->
            consumer.accept(groupOfPart.get(part), series, time, values));
  }

  static int bucketOf(long timeNanos, long[] starts) {
    int index = Arrays.binarySearch(starts, timeNanos);
    return index >= 0 ? index : Math.max(0, -index - 2);
  }

  private List<Column> fieldsOf(List<Reference> references) {
    return references.stream()
        .flatMap(reference -> Stream.ofNullable(schema.column(table, reference)))
        .distinct()
        .toList();
  }

  /// Returns a consumer that adds a row for each point, with a value for each referenced field or
  /// tag.
  private Snapshot.PointConsumer collector(
      List<Reference> references, GroupedRows rows, LongUnaryOperator rowTime) {
    List<Column> fields = fieldsOf(references);
    int[] fieldIndexes =
        references.stream()
            .mapToInt(reference -> fields.indexOf(schema.column(table, reference)))
            .toArray();
    Map<Series, Row> tagValues = new HashMap<>();
    return (group, series, time, fieldValues) -> {
      scan.budget().charge((long) references.size() - fields.size());
      @Nullable Object[] values =
          tagValues.computeIfAbsent(series, unused -> tagsOf(series, references)).values.clone();
      for (int i = 0; i < values.length; i++) {
        if (fieldIndexes[i] >= 0) {
          values[i] = fieldValues[fieldIndexes[i]];
        }
      }
      rows.add(group, new Row(rowTime.applyAsLong(time), values));
    };
  }

  private Row tagsOf(Series series, List<Reference> references) {
    Map<String, String> tags = series.tags();
    return Row.untimed(
        references.stream()
            .map(reference -> schema.isField(reference) ? null : tags.get(reference.name()))
            .toArray());
  }

  // ---- aggregates

  private void aggregate(Scan range, List<Aggregation> all) {
    Map<Column, List<Aggregation>> byField =
        all.stream().collect(groupingBy(Aggregation::field, LinkedHashMap::new, toList()));
    // Without a start time, the buckets of each field begin with its first value.
    if (byField.size() > 1 && (buckets == null || range.fromNanos() != WhereClause.NO_START)) {
      long[] starts = bucketStarts(range, all.getFirst().field);
      if (snapshot.aggregateTogether(
          range,
          starts,
          all.stream().map(Aggregation::field).toList(),
          all.stream().map(Aggregation::aggregate).toList(),
          distributor(starts, all))) {
        all.forEach(each -> sortAndFill(each.rows, starts, each.field, each.aggregate()));
        return;
      }
    }
    byField.forEach((field, ofField) -> aggregateField(range, field, ofField));
  }

  private void aggregateField(Scan range, Column field, List<Aggregation> all) {
    long[] starts = bucketStarts(range, field);
    if (all.stream().anyMatch(each -> each.function.needsExactBuckets())
        && snapshot.splitsSummary(range, starts, field)) {
      throw splitSummaries();
    }
    snapshot.aggregate(
        range,
        starts,
        field,
        all.stream().map(Aggregation::aggregate).toList(),
        distributor(starts, all));
    all.forEach(each -> sortAndFill(each.rows, starts, field, each.aggregate()));
  }

  private static Snapshot.BucketConsumer distributor(long[] starts, List<Aggregation> all) {
    return (group, bucket, values) -> {
      for (int i = 0; i < values.length; i++) {
        if (values[i] != null) {
          all.get(i).rows.add(group, Row.of(starts[bucket], values[i]));
        }
      }
    };
  }

  private GroupedRows integralRows(FieldFunction function, Column field) {
    Scan extended = withEarlierBuckets(function.earlierBuckets());
    // Match InfluxDB: without GROUP BY time(), the integral of an integer field is timestamped with
    // the start of the range, and any other integral with time 0.
    boolean isAtEpoch =
        buckets == null && snapshot.typeOf(table.measurement(), field) != ValueType.INTEGER;
    long[] starts = isAtEpoch ? new long[] {0} : bucketStarts(extended, field);
    Map<Integer, List<Snapshot.Area>> areas = new HashMap<>();
    snapshot.areas(
        extended,
        starts,
        field,
        (group, area) -> areas.computeIfAbsent(group, unused -> new ArrayList<>()).add(area));
    double unitNanos = requireNonNull(function.aggregate()).argument();
    var rows = new GroupedRows();
    areas.forEach(
        (group, ofGroup) ->
            Integral.of(ofGroup, starts, unitNanos).forEach(row -> rows.add(group, row)));
    rows.sortByTime(statement.isDescending());
    return rows;
  }

  private QueryException splitSummaries() {
    long quarters = Math.ceilDiv(statement.groupBy().intervalNanos(), TimeUnit.MINUTES.toNanos(15));
    return new QueryException(
        "in this time range, \"%s\" has only 15-minute summaries, so sum(), count() and transformations need buckets that start at multiples of 15 minutes; group by time(%sm) without an offset, or start the time range later"
            .formatted(table.measurement().name(), 15 * quarters));
  }

  /// Extends the scan by `count` preceding buckets, so that a transformation has a value for the
  /// first bucket of the result.
  private Scan withEarlierBuckets(int count) {
    long nanos = Math.multiplyExact(statement.groupBy().intervalNanos(), count);
    if (statement.isDescending()) {
      return scan.withRange(scan.fromNanos(), Math.addExact(scan.toNanos(), nanos));
    }
    return scan.fromNanos() == WhereClause.NO_START
        ? scan
        : scan.withRange(Math.subtractExact(scan.fromNanos(), nanos), scan.toNanos());
  }

  private long[] bucketStarts(Scan range, Column field) {
    boolean hasStart = range.fromNanos() != WhereClause.NO_START;
    if (buckets == null) {
      return new long[] {hasStart ? range.fromNanos() : 0};
    }
    return buckets.starts(hasStart ? range.fromNanos() : firstTime(range, field), range.toNanos());
  }

  /// Returns the time of the first value, or the end of the range if the range has no values.
  private long firstTime(Scan range, Column field) {
    var times = new LongSummaryStatistics();
    times.accept(range.toNanos());
    snapshot.select(
        range,
        new long[] {0},
        new Aggregate(Aggregate.Kind.FIRST, 0),
        List.of(field),
        (group, series, time, values) -> times.accept(time));
    return times.getMin();
  }

  private void sortAndFill(GroupedRows input, long[] starts, Column field, Aggregate aggregate) {
    boolean isDescending = statement.isDescending();
    input.sortByTime(isDescending);
    if (buckets == null || statement.fill().mode() == Fill.Mode.NONE) {
      return;
    }
    ValueType type = snapshot.typeOf(table.measurement(), field).after(aggregate);
    // There is no value between true and false.
    boolean staysEmpty =
        statement.fill().mode() == Fill.Mode.LINEAR
            && (aggregate.kind().isSelector() || aggregate.kind() == Aggregate.Kind.MODE)
            && snapshot.isBoolean(table.measurement(), field);
    Fill fill =
        staysEmpty ? new Fill(Fill.Mode.NULL, null) : statement.fill().forAggregate(aggregate);
    input.replace(
        rows -> {
          // If the query has no start time, fill each group's buckets only from its first value
          // onward.
          Row oldest = isDescending ? rows.getLast() : rows.getFirst();
          int first =
              scan.fromNanos() == WhereClause.NO_START ? bucketOf(oldest.timeNanos, starts) : 0;
          long[] times = new long[starts.length - first];
          Arrays.setAll(times, i -> starts[isDescending ? starts.length - 1 - i : first + i]);
          scan.budget().charge(2L * (times.length - rows.size()));
          return fill.apply(rows, times, type);
        });
  }
}
