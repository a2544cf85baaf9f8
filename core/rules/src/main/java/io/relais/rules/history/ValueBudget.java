package io.relais.rules.history;

import org.jspecify.annotations.Nullable;

/// Limits the memory that the rows of one query take, by counting their values. A timestamp counts
/// as one value. A string counts as one value, plus one for every [#CHARS_PER_VALUE] characters.
///
/// Owner: the query thread.
public final class ValueBudget {
  public static final int CHARS_PER_VALUE = 16;

  private final long limit;
  private long used;

  public ValueBudget(long limit) {
    this.limit = limit;
  }

  public long remaining() {
    return limit - used;
  }

  /// Counts one result row, which is a timestamp and its values, against the query's limit.
  public void chargeRow(@Nullable Object[] values) {
    long cost = 1L + values.length;
    for (Object value : values) {
      if (value instanceof String string) {
        cost += string.length() / CHARS_PER_VALUE;
      }
    }
    charge(cost);
  }

  /// @throws QueryException if the limit is exceeded
  public void charge(long values) {
    used += values;
    if (used > limit) {
      throw new QueryException(
          "the statement exceeds the limit of "
              + limit
              + " values, which depends on the heap size; select a shorter time range or fewer series, aggregate over longer intervals, or export the points");
    }
  }
}
