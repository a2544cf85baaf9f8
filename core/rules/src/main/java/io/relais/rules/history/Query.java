package io.relais.rules.history;

import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A query for the values of a field over time. The time range is divided into steps, and the
/// values in each step are aggregated.
///
/// @param field the field to read. An export may pass null to read all fields without aggregation
/// @param belowMillis the end of the time range, exclusive
/// @param stepMillis the length of a step, which is ignored for the aggregate `none`. A multiple of
///   [#MONTH_MILLIS] means calendar months
/// @param zone the time zone to whose midnight the steps are aligned, or null to align them to
///   multiples of their length in UTC
/// @param withPrevious whether each curve begins with its last value before the range
public record Query(
    String measurement,
    @Nullable String field,
    TagFilter tags,
    long fromMillis,
    long belowMillis,
    String aggregate,
    long stepMillis,
    @Nullable ZoneId zone,
    boolean withPrevious) {
  /// The average length of a month.
  public static final long MONTH_MILLIS = ChronoUnit.MONTHS.getDuration().toMillis();

  /// The aggregate that weights each value by the time until the next one.
  public static final String TIME_WEIGHTED_MEAN = "time-weighted-mean";

  /// Used instead of an aggregate to select the points at which the value changes. Only a limited
  /// number of changes is returned for each interval of `stepMillis`.
  public static final String CHANGES = "changes";

  private static final Pattern AGGREGATE =
      Pattern.compile("mean|time-weighted-mean|min|max|last|count|sum|increase|none|p[1-9]\\d?");
  private static final int POINTS = 600;

  /// The lengths of time buckets that [#stepFor] chooses from. Where possible, they are whole
  /// minutes, quarter hours or hours, because the history precomputes aggregates for these periods.
  private static final int[] STEP_SECONDS = {
    1, 2, 3, 5, 10, 15, 20, 30, 60, 120, 180, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 14_400,
    21_600, 43_200
  };

  public Query {
    if (!(isAggregate(aggregate) || CHANGES.equals(aggregate)) || stepMillis < 1) {
      throw new IllegalArgumentException(
          "No query has the aggregate " + aggregate + " with step " + stepMillis);
    }
  }

  public Query(
      String measurement,
      @Nullable String field,
      TagFilter tags,
      long fromMillis,
      long belowMillis,
      String aggregate,
      long stepMillis) {
    this(measurement, field, tags, fromMillis, belowMillis, aggregate, stepMillis, null, false);
  }

  public static boolean isAggregate(String name) {
    return AGGREGATE.matcher(name).matches();
  }

  /// Returns a round length in milliseconds, such as 5 minutes, that divides the time range into
  /// about 600 time buckets.
  public static long stepFor(long rangeMillis) {
    long minStepMillis = rangeMillis / (POINTS + POINTS / 4);
    return LongStream.concat(
            LongStream.of(1, 2, 5, 10, 20, 50, 100, 200, 500),
            Arrays.stream(STEP_SECONDS).mapToLong(seconds -> seconds * 1_000L))
        .filter(step -> step >= minStepMillis)
        .findFirst()
        .orElse(TimeUnit.DAYS.toMillis(TimeUnit.MILLISECONDS.toDays(minStepMillis) + 1));
  }

  /// The number of calendar months in each time bucket of the query, or 0 if the buckets have a
  /// fixed length.
  public int stepMonths() {
    return stepMillis % MONTH_MILLIS == 0 ? (int) (stepMillis / MONTH_MILLIS) : 0;
  }

  public boolean isRaw() {
    return aggregate.equals("none");
  }
}
