package io.relais.features.influxql;

import static java.util.Objects.requireNonNull;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Junction;
import io.relais.features.influxql.Expression.Literal;
import io.relais.features.influxql.Expression.Reference;
import io.relais.features.influxql.Expression.Regex;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.TagFilter;
import io.relais.rules.history.ValueBudget;
import io.relais.rules.rule.Rule;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Translates a `DELETE` or a `DROP` to [Deletion]s that remove exactly what InfluxDB would remove.
/// It refuses a statement if there are no such deletions, or if InfluxDB would not do what the
/// statement seems to say.
///
/// Owner: the query thread. Limits: [#DELETIONS_MAX].
final class DeleteQuery {
  private static final int DELETIONS_MAX = 1_000;

  /// The limit on the values of one tag in one deletion, which is replicated as one message.
  private static final int VALUE_CHARS_MAX = 16 << 10;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /// InfluxDB reads these names as the measurement in some versions, and as a missing tag in
  /// others.
  private static final Set<String> RESERVED = Set.of("_name", Rule.MEASUREMENT_TAG);

  private record Selected(Schema.Table table, List<Series> series) {}

  private final Snapshot snapshot;
  private final Schema schema;
  private final WhereClause where;
  // the tags on which the selection depends
  private final Set<String> keys = new LinkedHashSet<>();
  private final List<Selected> selected = new ArrayList<>();

  DeleteQuery(Statement.Delete statement, Snapshot snapshot, long nowNanos, long valuesMax) {
    this.snapshot = snapshot;
    schema = new Schema(snapshot, statement.sources());
    Expression condition = statement.condition();
    where = WhereClause.of(condition, new TimeLiterals(nowNanos, ZoneOffset.UTC));
    if (condition != null) {
      schema.chooseMeanings(Stream.of(condition), where.fromNanos(), where.toNanos());
      check(condition, false);
    }
    keys.add(Rule.MEASUREMENT_TAG);
    var budget = new ValueBudget(valuesMax);
    for (Schema.Table table : schema.tables) {
      var selector = new SeriesSelector(schema, table, snapshot, budget);
      selected.add(new Selected(table, selector.select(where.rest()).series()));
    }
  }

  private void check(Expression condition, boolean isWithinOr) {
    if (condition instanceof Junction junction) {
      junction.conditions().forEach(part -> check(part, isWithinOr || !junction.isAnd()));
    } else if (condition instanceof Binary binary
        && (binary.left().isTime() || binary.right().isTime())) {
      if (isWithinOr) {
        throw new QueryException(
            "a time range applies to the whole statement, so it cannot be part of an OR; write (a OR b) AND time < x, or send several statements");
      }
    } else if (condition instanceof Binary(Reference name, Operator operator, Expression right)) {
      checkTag(name, operator, right);
    } else {
      throw invalidCondition();
    }
  }

  private void checkTag(Reference tag, Operator operator, Expression right) {
    if (schema.isField(tag)) {
      throw new QueryException(
          "fields not supported in WHERE clause during deletion; "
              + (schema.tagKeys.contains(tag.name())
                  ? "for the tag, write \"%s\"::tag".formatted(tag.name())
                  : "select the points first, and delete them by their time"));
    }
    if (RESERVED.contains(tag.name())) {
      throw new QueryException(tag.name() + " is reserved; name the measurements in FROM");
    }
    boolean isValid =
        operator.isMatch()
            ? right instanceof Regex
            : (operator == Operator.EQUAL || operator == Operator.NOT_EQUAL)
                && right instanceof Literal literal
                && literal.value() instanceof String;
    if (!isValid) {
      throw invalidCondition();
    }
    keys.add(tag.name());
  }

  private static QueryException invalidCondition() {
    return new QueryException(
        "a deletion can compare a tag only with a string in single quotes or a regular expression, as in \"room\" = 'kitchen'");
  }

  List<Deletion> deletions() {
    long fromNanos = Math.max(0, where.fromNanos());
    if (where.toNanos() < fromNanos) {
      return List.of();
    }
    long from = fromNanos / NANOS_PER_MILLI;
    long below = Math.min(Deletion.END_MILLIS, where.toNanos() / NANOS_PER_MILLI + 1);
    if (from < below && !isDeleted(from)) {
      from++;
    }
    if (from < below && !isDeleted(below - 1)) {
      below--;
    }
    List<Deletion> deletions = new ArrayList<>();
    if (from < below) {
      for (Map<String, Set<String>> tags : filters()) {
        deletions.add(new Deletion(new TagFilter(tags), null, from, below));
      }
    }
    return deletions;
  }

  /// Decides on a millisecond at either end of the time range, because a [Deletion] covers whole
  /// milliseconds.
  private boolean isDeleted(long millis) {
    long first = millis * NANOS_PER_MILLI;
    long last = first + NANOS_PER_MILLI - 1;
    long from = Math.max(first, where.fromNanos());
    long to = Math.min(last, where.toNanos());
    if (from == first && to == last) {
      return true;
    }
    if (!hasPoints(from, to)) {
      return false;
    }
    if (hasPoints(first, from - 1) || hasPoints(to + 1, last)) {
      throw new QueryException(
          "Relais deletes whole milliseconds and whole 15-minute summaries, but the time range divides the points or the summary at %s; write time >= x AND time < y, and include or exclude all of them"
              .formatted(Instant.ofEpochMilli(millis)));
    }
    return true;
  }

  private boolean hasPoints(long fromNanos, long toNanos) {
    var range = new Schema.Range(fromNanos, toNanos);
    return selected.stream().anyMatch(one -> schema.hasPoints(one.table, one.series, range));
  }

  /// Returns filters that together match exactly the selected series. The condition depends only on
  /// [#keys], so each combination of their values is selected wholly or not at all.
  private Collection<Map<String, Set<String>>> filters() {
    Collection<Map<String, Set<String>>> filters = new LinkedHashSet<>();
    for (Selected one : selected) {
      for (Series series : one.series) {
        snapshot.checkTimeout();
        Map<String, Set<String>> tags = new HashMap<>();
        for (String key : keys) {
          tags.put(key, Set.of(Objects.requireNonNullElse(Series.tag(series.key(), key), "")));
        }
        filters.add(tags);
      }
    }
    for (String key : keys) {
      filters = merge(filters, key);
    }
    if (filters.size() > DELETIONS_MAX) {
      throw new QueryException(
          "the condition selects more than %d combinations of tags; name fewer tags, or send several statements"
              .formatted(DELETIONS_MAX));
    }
    return filters;
  }

  /// Merges the filters that differ only in their single value of one tag.
  private static List<Map<String, Set<String>>> merge(
      Collection<Map<String, Set<String>>> filters, String key) {
    Map<Map<String, Set<String>>, Set<String>> valuesByRest = new LinkedHashMap<>();
    for (Map<String, Set<String>> filter : filters) {
      Map<String, Set<String>> rest = new HashMap<>(filter);
      Set<String> values = requireNonNull(rest.remove(key));
      valuesByRest.computeIfAbsent(rest, unused -> new TreeSet<>()).addAll(values);
    }
    List<Map<String, Set<String>>> merged = new ArrayList<>();
    valuesByRest.forEach(
        (rest, values) -> {
          for (Iterator<String> left = values.iterator(); left.hasNext(); ) {
            Set<String> part = new HashSet<>();
            for (int chars = 0; left.hasNext() && chars < VALUE_CHARS_MAX; ) {
              String value = left.next();
              part.add(value);
              chars += key.length() + value.length();
            }
            Map<String, Set<String>> filter = new HashMap<>(rest);
            filter.put(key, part);
            merged.add(filter);
          }
        });
    return merged;
  }
}
