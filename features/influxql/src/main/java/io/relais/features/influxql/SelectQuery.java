package io.relais.features.influxql;

import static java.util.stream.Collectors.joining;

import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a `SELECT`. For each measurement, it groups the selected series, has an [InputReader] read
/// the rows of each function, and joins these rows by time.
///
/// Owner: the query thread. Limits: one budget caps the number of values returned, and another the
/// number of values read. The values that subqueries read and return count as values read.
final class SelectQuery {
  private final Statement.Select statement;
  private final Snapshot snapshot;
  private final Schema schema;
  private final SelectList list;
  private final List<String> columnNames;
  private final Projection projection;
  private final WhereClause where;
  private final long toNanos;
  private final @Nullable TimeBuckets buckets;
  private final ValueBudget readBudget;
  private final ValueBudget resultBudget;

  /// Prepares the query, and already runs the statement's subqueries.
  SelectQuery(
      Statement.Select statement,
      Snapshot stored,
      long nowNanos,
      ValueBudget readBudget,
      ValueBudget resultBudget) {
    this.statement = statement;
    this.readBudget = readBudget;
    this.resultBudget = resultBudget;
    var times = new TimeLiterals(nowNanos, statement.zone());
    where = WhereClause.of(statement.condition(), times);
    long interval = statement.groupBy().intervalNanos();
    buckets =
        interval == 0
            ? null
            : new TimeBuckets(
                interval,
                times.evaluate(statement.groupBy().offset()) % interval,
                statement.zone());
    toNanos = buckets != null && where.toNanos() == WhereClause.NO_END ? nowNanos : where.toNanos();
    if (statement.subqueries().isEmpty()) {
      snapshot = stored;
      schema = new Schema(stored, statement.sources());
      schema.chooseMeanings(
          Stream.concat(
              statement.fields().stream().map(Statement.Field::expression),
              Stream.ofNullable(where.rest())),
          where.fromNanos(),
          toNanos);
    } else {
      snapshot = runSubqueries(stored, nowNanos);
      schema =
          new Schema(
              snapshot, List.of(new Statement.Source(Namespace.DEFAULT, new NameFilter.All())));
    }
    list = new SelectList(statement, schema);
    projection = new Projection(statement, list, schema);
    columnNames = list.names();
  }

  private Snapshot runSubqueries(Snapshot stored, long nowNanos) {
    var results = new SubqueryResults(stored);
    try {
      var enclosing = new EnclosingQuery(statement, where.fromNanos(), toNanos);
      for (Statement.Select subquery : statement.subqueries()) {
        new SelectQuery(enclosing.complete(subquery), stored, nowNanos, readBudget, readBudget)
            .run()
            .forEach(results::add);
      }
    } catch (ArithmeticException e) {
      throw TimeLiterals.outOfRange();
    }
    return results;
  }

  List<ResultSeries> run() {
    List<ResultSeries> result = new ArrayList<>();
    try {
      if (where.fromNanos() <= toNanos) {
        schema.tables.forEach(table -> read(table, result));
      }
    } catch (ArithmeticException e) {
      throw TimeLiterals.outOfRange();
    }
    return statement.isDescending() ? result.reversed() : result;
  }

  private void read(Schema.Table table, List<ResultSeries> result) {
    var selection = new SeriesSelector(schema, table, snapshot, readBudget).select(where.rest());
    List<List<Series>> groups = page(groups(selection.series()));
    if (groups.isEmpty()) {
      return;
    }
    var scan =
        new Scan(
            table.measurement(),
            groups,
            where.fromNanos(),
            toNanos,
            selection.filter(),
            readBudget);
    List<GroupedRows> inputs =
        new InputReader(statement, snapshot, scan, buckets, schema, table).read(projection);
    for (int group = 0; group < groups.size(); group++) {
      List<Row> rows = join(table, inputs, group);
      if (!rows.isEmpty()) {
        Map<String, String> tags = groupTags(groups.get(group).getFirst());
        resultBudget.chargeRow(tags.values().toArray());
        resultBudget.charge(tags.size());
        result.add(new ResultSeries(table.measurement().name(), tags, columnNames, true, rows));
      }
    }
  }

  private List<List<Series>> groups(List<Series> selected) {
    SortedMap<String, List<Series>> groups = new TreeMap<>(Schema.ORDER);
    List<String> keys = list.groupKeys.stream().filter(schema.tagKeys::contains).toList();
    for (Series series : selected) {
      snapshot.checkTimeout();
      Map<String, String> tags = keys.isEmpty() ? Map.of() : series.tags();
      String values = keys.stream().map(key -> tags.getOrDefault(key, "")).collect(joining("\0"));
      groups.computeIfAbsent(values, unused -> new ArrayList<>()).add(series);
    }
    return List.copyOf(groups.values());
  }

  /// Applies `SLIMIT` and `SOFFSET`. To decide which groups these clauses keep, InfluxDB sorts the
  /// groups by their tag keys, and then by their tag values. This order can differ from the order
  /// of the result.
  private List<List<Series>> page(List<List<Series>> groups) {
    if (statement.series().of(groups).size() == groups.size()) {
      return groups;
    }
    List<String> sortKeys = new ArrayList<>();
    for (List<Series> group : groups) {
      Map<String, String> tags = new TreeMap<>(group.getFirst().tags());
      tags.keySet().retainAll(list.groupKeys);
      sortKeys.add(
          Stream.concat(tags.keySet().stream(), tags.values().stream()).collect(joining("|")));
    }
    List<Integer> order =
        IntStream.range(0, groups.size())
            .boxed()
            .sorted(Comparator.comparing(sortKeys::get, Schema.ORDER))
            .toList();
    return statement.series().of(order).stream().sorted().map(groups::get).toList();
  }

  private Map<String, String> groupTags(Series series) {
    Map<String, String> all = series.tags();
    Map<String, String> tags = new LinkedHashMap<>();
    list.groupKeys.forEach(key -> tags.put(key, all.getOrDefault(key, "")));
    return tags;
  }

  /// Joins the inputs by time: returns a row for each timestamp at which any input has a row.
  ///
  /// @param inputs either one element per function, with one value in each row, or a single element
  ///   with all values in each row
  private List<Row> join(Schema.Table table, List<GroupedRows> inputs, int group) {
    List<Deque<Row>> pending = new ArrayList<>();
    inputs.forEach(input -> pending.add(new ArrayDeque<>(input.of(group))));
    @Nullable Object[] defaults = projection.defaults(table);
    BitSet booleanColumns = projection.booleanColumns(table);
    @Nullable Object[] values = defaults.clone();
    List<Row> rows = new ArrayList<>();
    for (Row next = nextRow(pending); next != null; next = nextRow(pending)) {
      snapshot.checkTimeout();
      if (statement.fill().mode() != Fill.Mode.PREVIOUS) {
        System.arraycopy(defaults, 0, values, 0, values.length);
      }
      for (int input = 0; input < pending.size(); input++) {
        Row row = pending.get(input).peek();
        if (row != null && row.timeNanos == next.timeNanos) {
          copyPresent(pending.get(input).remove().values, values, input);
        }
      }
      var row = new Row(next.timeNanos, projection.evaluate(values, booleanColumns));
      resultBudget.chargeRow(row.values);
      rows.add(row);
    }
    return rows;
  }

  private @Nullable Row nextRow(List<Deque<Row>> pending) {
    Row next = null;
    for (Deque<Row> rows : pending) {
      Row row = rows.peek();
      if (row != null
          && (next == null || (row.timeNanos > next.timeNanos) == statement.isDescending())) {
        next = row;
      }
    }
    return next;
  }

  private static void copyPresent(@Nullable Object[] from, @Nullable Object[] to, int offset) {
    for (int i = 0; i < from.length; i++) {
      if (from[i] != null) {
        to[offset + i] = from[i];
      }
    }
  }
}
