package io.relais.features.influxql;

import io.relais.rules.history.Snapshot;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A parsed statement.
sealed interface Statement {
  record CreateDatabase(String name, Duration retention, String retentionPolicy)
      implements Statement {}

  /// `DELETE`, `DROP SERIES` or `DROP MEASUREMENT`.
  ///
  /// @param sources at least one. All are in the database of the request
  record Delete(List<Source> sources, @Nullable Expression condition) implements Statement {}

  record ShowDatabases() implements Statement {}

  record ShowRetentionPolicies(Namespace namespace) implements Statement {}

  /// @param keys the tag keys of `WITH KEY`
  record ShowSchema(
      Subject subject,
      List<Source> sources,
      NameFilter keys,
      @Nullable Expression condition,
      Page rows)
      implements Statement {}

  /// @param sources empty if the statement reads from subqueries
  /// @param rows the page that `LIMIT` and `OFFSET` define
  /// @param series the page that `SLIMIT` and `SOFFSET` define
  record Select(
      List<Field> fields,
      List<Source> sources,
      List<Select> subqueries,
      @Nullable Expression condition,
      GroupBy groupBy,
      Fill fill,
      boolean isDescending,
      Page rows,
      Page series,
      ZoneId zone)
      implements Statement {

    /// Returns the sources of this statement and of all its subqueries.
    List<Source> allSources() {
      return Stream.concat(
              sources.stream(), subqueries.stream().flatMap(inner -> inner.allSources().stream()))
          .toList();
    }
  }

  enum Subject {
    MEASUREMENTS,
    TAG_KEYS,
    TAG_VALUES,
    FIELD_KEYS,
    SERIES
  }

  record Source(Namespace namespace, NameFilter measurements) {}

  record Field(Expression expression, @Nullable String alias) {}

  /// @param intervalNanos the interval, or 0 if the statement does not group by time
  /// @param offset the second argument of `time()`
  record GroupBy(List<NameFilter> tags, long intervalNanos, Expression offset) {
    boolean hasInterval() {
      return intervalNanos > 0;
    }
  }

  /// @param limit the maximum number of items, or 0 for no limit
  record Page(long limit, long offset) {
    <T> List<T> of(List<T> items) {
      return items.subList(
          (int) Math.min(items.size(), offset), (int) Math.min(items.size(), end()));
    }

    /// The index after the last item of the page, or [Snapshot#NO_LIMIT] if there is no limit.
    long end() {
      return limit == 0 || limit > Long.MAX_VALUE - offset ? Snapshot.NO_LIMIT : offset + limit;
    }
  }
}
