package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Junction;
import io.relais.features.influxql.Expression.Reference;
import io.relais.rules.history.Column;
import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import io.relais.rules.rule.Rule;
import io.relais.spi.Units;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a `SHOW` statement. It reads no points, so conditions on time do not restrict its result.
///
/// Owner: the query thread.
final class ShowQuery {
  private final Statement.ShowSchema statement;
  private final Snapshot snapshot;
  private final Schema schema;
  private final @Nullable Expression condition;
  private final ValueBudget budget;

  ShowQuery(Statement.ShowSchema statement, Snapshot snapshot, long nowNanos, long valuesMax) {
    this.statement = statement;
    this.snapshot = snapshot;
    schema = new Schema(snapshot, statement.sources());
    var where = WhereClause.of(statement.condition(), new TimeLiterals(nowNanos, ZoneOffset.UTC));
    condition = where.rest();
    schema.chooseMeanings(Stream.ofNullable(condition), where.fromNanos(), where.toNanos());
    budget = new ValueBudget(valuesMax);
  }

  /// @param names the names of all databases except the default database
  static List<ResultSeries> databases(List<String> names) {
    return List.of(
        ResultSeries.untimed(
            "databases",
            List.of("name"),
            Stream.concat(Stream.of(Rule.DEFAULT_DATABASE), names.stream())
                .map(Row::untimed)
                .toList()));
  }

  static List<ResultSeries> retentionPolicies(String name, Duration retention) {
    String duration =
        retention.equals(Units.NEVER)
            ? "0s"
            : "%dh%dm%ds"
                .formatted(
                    retention.toHours(), retention.toMinutesPart(), retention.toSecondsPart());
    return List.of(
        ResultSeries.untimed(
            "",
            List.of("name", "duration", "shardGroupDuration", "replicaN", "default"),
            List.of(Row.untimed(name, duration, "168h0m0s", 1L, true))));
  }

  List<ResultSeries> run() {
    return switch (statement.subject()) {
      case MEASUREMENTS -> result("measurements", List.of("name"), measurements());
      case TAG_KEYS -> forEachTable(List.of("tagKey"), this::tagKeys);
      case TAG_VALUES -> forEachTable(List.of("key", "value"), this::tagValues);
      case FIELD_KEYS -> forEachTable(List.of("fieldKey", "fieldType"), this::fieldKeys);
      case SERIES -> result("", List.of("key"), schema.tables.stream().flatMap(this::seriesKeys));
    };
  }

  private Stream<Row> measurements() {
    return schema.tables.stream()
        .filter(table -> condition == null || matches(table, condition))
        .map(table -> Row.untimed(table.measurement().name()));
  }

  /// Whether the measurement matches the condition. InfluxDB applies each comparison to the
  /// measurement as a whole: `=` requires a series with that tag value, and `!=` requires that the
  /// tag exists but no series has that value.
  private boolean matches(Schema.Table table, Expression part) {
    if (part instanceof Junction junction) {
      Stream<Expression> parts = junction.conditions().stream();
      return junction.isAnd()
          ? parts.allMatch(inner -> matches(table, inner))
          : parts.anyMatch(inner -> matches(table, inner));
    }
    List<Series> selected = series(table, part);
    if (!(part instanceof Binary comparison && comparison.left() instanceof Reference tag)
        || schema.isField(tag)) {
      return !selected.isEmpty();
    }
    long matching = countWithTag(selected, tag);
    boolean isNegated =
        comparison.operator() == Operator.NOT_EQUAL
            || comparison.operator() == Operator.NOT_MATCHES;
    return matching > 0 && (!isNegated || matching == countWithTag(series(table, null), tag));
  }

  private static long countWithTag(List<Series> candidates, Reference tag) {
    return candidates.stream().filter(series -> series.tags().containsKey(tag.name())).count();
  }

  /// Returns the series keys in line protocol format, such as `climate,room=living\ room`.
  private Stream<Row> seriesKeys(Schema.Table table) {
    return series(table, condition).stream()
        .map(series -> seriesKey(table.measurement().name(), tagsOf(series)))
        .sorted(Schema.ORDER)
        .map(Row::untimed);
  }

  /// Returns the tags of a series, without the internal `_measurement` tag. Points that InfluxDB
  /// clients write to a database carry their measurement name in that tag.
  private Map<String, String> tagsOf(Series series) {
    Map<String, String> tags = new TreeMap<>(series.tags());
    tags.keySet().retainAll(schema.tagKeys);
    return tags;
  }

  private static String seriesKey(String measurement, Map<String, String> tags) {
    var key = new StringBuilder(measurement.replaceAll("[, ]", "\\\\$0"));
    tags.forEach(
        (tag, value) -> key.append(',').append(escape(tag)).append('=').append(escape(value)));
    return key.toString();
  }

  private static String escape(String name) {
    return name.replaceAll("[,= ]", "\\\\$0");
  }

  private Stream<Row> tagKeys(Schema.Table table) {
    return series(table, condition).stream()
        .flatMap(series -> tagsOf(series).keySet().stream())
        .distinct()
        .sorted(Schema.ORDER)
        .map(Row::untimed);
  }

  private Stream<Row> tagValues(Schema.Table table) {
    List<Series> selected = series(table, condition);
    return table.measurement().columns(Column.Kind.TAG).stream()
        .map(Column::name)
        .sorted(Schema.ORDER)
        .filter(key -> schema.matches(statement.keys(), key))
        .flatMap(
            key ->
                selected.stream()
                    .flatMap(series -> Stream.ofNullable(series.tags().get(key)))
                    .distinct()
                    .sorted(Schema.ORDER)
                    .map(value -> Row.untimed(key, value)));
  }

  private Stream<Row> fieldKeys(Schema.Table table) {
    return table.fields().entrySet().stream()
        .map(
            field ->
                Row.untimed(
                    field.getKey(),
                    snapshot.isBoolean(table.measurement(), field.getValue())
                        ? "boolean"
                        : snapshot
                            .typeOf(table.measurement(), field.getValue())
                            .name()
                            .toLowerCase(Locale.ROOT)));
  }

  /// Returns the series that match the filter. Grafana's query builder also sends conditions on
  /// fields here, but they do not restrict the series.
  private List<Series> series(Schema.Table table, @Nullable Expression filter) {
    return new SeriesSelector(schema, table, snapshot, budget).select(filter).series();
  }

  private List<ResultSeries> forEachTable(
      List<String> columns, Function<Schema.Table, Stream<Row>> rows) {
    return schema.tables.stream()
        .flatMap(table -> result(table.measurement().name(), columns, rows.apply(table)).stream())
        .toList();
  }

  private List<ResultSeries> result(String name, List<String> columns, Stream<Row> rows) {
    List<Row> page = new ArrayList<>();
    rows.limit(statement.rows().end())
        .skip(statement.rows().offset())
        .forEach(
            row -> {
              budget.chargeRow(row.values);
              page.add(row);
            });
    return page.isEmpty() ? List.of() : List.of(ResultSeries.untimed(name, columns, page));
  }
}
