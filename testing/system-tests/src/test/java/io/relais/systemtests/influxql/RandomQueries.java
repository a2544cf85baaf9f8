package io.relais.systemtests.influxql;

import static io.relais.systemtests.influxql.SamplePoints.DAY;
import static io.relais.systemtests.influxql.SamplePoints.HOUR;
import static io.relais.systemtests.influxql.SamplePoints.MEASUREMENTS;
import static io.relais.systemtests.influxql.SamplePoints.MILLISECOND;
import static io.relais.systemtests.influxql.SamplePoints.MINUTE;
import static io.relais.systemtests.influxql.SamplePoints.SECOND;
import static java.util.stream.Collectors.joining;

import io.relais.systemtests.influxql.SamplePoints.ClockChange;
import io.relais.systemtests.influxql.SamplePoints.Field;
import io.relais.systemtests.influxql.SamplePoints.Kind;
import io.relais.systemtests.influxql.SamplePoints.Measurement;
import io.relais.systemtests.influxql.SamplePoints.Point;
import io.relais.systemtests.influxql.SamplePoints.Timing;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Generates valid InfluxQL queries for the [SamplePoints]. Half of the statements are written in
/// the style of Grafana's query builder, and the rest as people would type them.
///
/// Owner: the test thread. Limits: each series in a result has at most a few thousand rows.
final class RandomQueries {
  /// @param epoch the `epoch` parameter, or empty to get RFC 3339 times
  record Request(String query, String epoch, boolean isPost) {}

  private record Interval(String literal, long nanos) {}

  private enum Shape {
    RAW,
    TRANSFORMED_RAW,
    LONE_SELECTOR,
    TOTALS,
    BUCKETS,
    TRANSFORMED_BUCKETS
  }

  private static final List<Interval> INTERVALS =
      List.of(
          new Interval("500ms", 500 * MILLISECOND),
          new Interval("10s", 10 * SECOND),
          new Interval("1m", MINUTE),
          new Interval("7m", 7 * MINUTE),
          new Interval("15m", 15 * MINUTE),
          new Interval("30m", 30 * MINUTE),
          new Interval("1h", HOUR),
          new Interval("1h30m", 90 * MINUTE),
          new Interval("2h", 2 * HOUR),
          new Interval("3h", 3 * HOUR),
          new Interval("6h", 6 * HOUR),
          new Interval("12h", 12 * HOUR),
          new Interval("1d", DAY),
          new Interval("24h", DAY),
          new Interval("1w", 7 * DAY),
          new Interval("30d", 30 * DAY));

  private final SamplePoints points;
  private final Random random;

  RandomQueries(SamplePoints points, long seed) {
    this.points = points;
    this.random = new Random(seed);
  }

  Request next() {
    String query =
        several(
            chance(8) ? 3 : 1,
            pick(";", "; ", ";\n"),
            () ->
                chance(12)
                    ? new Statement().show()
                    : chance(20)
                        ? new Statement().nested()
                        : chance(10) ? new Statement().severalRows() : new Statement().select());
    return new Request(
        query + maybe(3, ";"),
        chance(70) ? pick("", "ms") : pick("ns", "n", "u", "s", "m", "h"),
        chance(50));
  }

  /// Generates one statement, and holds the random choices that its clauses share, such as the
  /// measurement and the time zone.
  private final class Statement {
    private final boolean isFromGrafana = chance(50);
    private final boolean isLowerCase = !isFromGrafana && chance(40);
    private final boolean hasCasts = chance(isFromGrafana ? 70 : 5);
    private final Measurement measurement = pick(MEASUREMENTS);
    private final ClockChange change = pick(measurement.clockChanges());
    private final String zone =
        maybe(30, chance(80) ? change.zone() : pick("Asia/Kolkata", "Asia/Kathmandu", "UTC"));
    private boolean hasOneGroup;
    private boolean hasOneSeries;

    /// Whether the statement has an integral. It then gets no `ORDER BY`, because InfluxDB's
    /// integrals have the wrong sign in descending order.
    private boolean hasIntegral;

    String show() {
      String on = maybe(15, word(" ON ") + name("relais"));
      String from = maybe(80, word(" FROM ") + source());
      String where =
          maybe(40, word(" WHERE ") + several(2, word(pick(" AND ", " OR ")), this::tagCondition));
      String limit =
          maybe(20, word(" LIMIT ") + pick("1", "2", "100") + maybe(30, word(" OFFSET 1")));
      return switch (random.nextInt(16)) {
        case 0 -> chance(50) ? word("SHOW DATABASES") : word("SHOW RETENTION POLICIES") + on;
        case 1, 2, 3 ->
            word("SHOW MEASUREMENTS") + on + maybe(60, measurementFilter()) + where + limit;
        case 4, 5, 6 -> word("SHOW TAG KEYS") + on + from + where + limit;
        case 7, 8 -> word("SHOW FIELD KEYS") + on + from;
        case 9, 10 -> word("SHOW SERIES") + on + from + where + limit;
        default -> word("SHOW TAG VALUES") + on + from + keyFilter() + where + limit;
      };
    }

    private String measurementFilter() {
      return word(" WITH MEASUREMENT ")
          + pick(
              "= " + name(measurement.name()), "=~ /(?i)CLIM/", "=~ /r$/", "=~ /.*/", "=~ /xyz/");
    }

    private String keyFilter() {
      return word(" WITH KEY ")
          + switch (random.nextInt(8)) {
            case 0 -> word("IN (") + several(3, ", ", () -> name(tag())) + ")";
            case 1 -> pick("=~ ", "!~ ") + pick("/^s/", "/m/");
            case 2 -> "!= " + name(tag());
            default -> "= " + name(tag());
          };
    }

    String select() {
      Shape shape = chance(25) ? Shape.BUCKETS : pick(List.of(Shape.values()));
      boolean hasBuckets = shape == Shape.BUCKETS || shape == Shape.TRANSFORMED_BUCKETS;
      boolean isRaw = shape == Shape.RAW || shape == Shape.TRANSFORMED_RAW;
      long length = rangeLength(isRaw);
      long middle =
          change.timeNanos() + random.nextLong(-measurement.reachNanos(), measurement.reachNanos());
      long start =
          (chance(zone.isEmpty() ? 10 : 70) ? change.timeNanos() : middle)
              - random.nextLong(length);
      // A query with `GROUP BY time` always gets an upper time bound. Otherwise its buckets would
      // extend to the current time, which differs between InfluxDB and Relais.
      boolean isOpen = !hasBuckets && chance(25);
      String where = where(isOpen ? openRange(start, length) : closedRange(start, length));

      List<String> groups = new ArrayList<>();
      if (hasBuckets) {
        groups.add(buckets(length));
      }
      if (measurement.timing() == Timing.SIMULTANEOUS && !hasBuckets) {
        // InfluxDB merges points with equal times in no defined order. Without time buckets, that
        // order also decides first() and last(). So group by tags to keep the series apart.
        groups.add(pick("*", tagReference(measurement.tags().getFirst())));
      } else if (chance(50)) {
        groups.add(chance(30) ? "*" : several(2, ", ", () -> tagReference(tag())));
      }
      String source = source();
      hasOneGroup = groups.isEmpty() && !source.contains(",") && !source.contains("/");
      hasOneSeries =
          groups.size() == (hasBuckets ? 1 : 0) && !source.contains(",") && !source.contains("/");
      return word("SELECT ")
          + columns(shape)
          + word(" FROM ")
          + source
          + where
          + (groups.isEmpty()
              ? ""
              : word(" GROUP BY ") + String.join(", ", chance(85) ? groups : groups.reversed()))
          + (hasBuckets ? fill() : "")
          + maybe(
              hasIntegral ? 0 : 20,
              word(" ORDER BY ") + "time" + word(pick(" DESC", " DESC", " DESC", " ASC", "")))
          + ((isRaw && isOpen) || chance(12) ? limit(isRaw || hasBuckets) : "")
          + maybe(groups.isEmpty() ? 0 : 6, word(" SLIMIT ") + random.nextInt(1, 4))
          + (zone.isEmpty() ? "" : " tz('" + zone + "')");
    }

    /// Returns a statement with a subquery whose columns are `x` and `y`. It avoids two bugs in
    /// InfluxDB 1.6. When merging bucketed series, InfluxDB loses or repeats rows if the subquery
    /// has two aggregates or a fill, or if the outer query has two aggregates. It also truncates
    /// fractions that a subquery computes from integers.
    String nested() {
      long length = measurement.periodNanos() * random.nextInt(10, 60);
      String range = closedRange(change.timeNanos() - random.nextLong(length), length);
      boolean hasBuckets = chance(60);
      boolean isRaw = !hasBuckets && chance(40);
      boolean isAggregated = chance(65);
      // In InfluxDB, an outer aggregate without time buckets is empty if an inner bucket starts
      // before the outer time range. So in that case, the time range goes into the subquery.
      boolean isRangeInside = !hasBuckets && ((isAggregated && !isRaw) || chance(50));
      String y = isAggregated && !isRaw ? "x" : "y";
      // Choose the intervals so that each time bucket of the outer query consists of whole buckets
      // of the subquery.
      boolean isDense = measurement.timing() == Timing.DENSE;
      String innerBuckets = isDense ? "time(10s)" : pick("time(15m)", "time(30m)", "time(1h)");
      String outerBuckets = isDense ? "time(1m)" : pick("time(1h)", "time(3h)", "time(1d)");
      String allTags = measurement.tags().stream().map(this::name).collect(joining(", "));
      boolean isMerged = !isRaw && chance(75);
      boolean mergesAggregates = isMerged && isAggregated;
      String innerFill = maybe(isMerged ? 0 : 40, pick(" fill(0)", " fill(previous)"));
      Supplier<String> column =
          () -> isAggregated ? innerAggregate() : pick("", "2 * ", "100 - ") + reference(floats());
      String inner =
          "SELECT %s AS x%s FROM %s%s GROUP BY %s"
              .formatted(
                  column.get(),
                  y.equals("y") ? ", " + column.get() + " AS y" : "",
                  name(measurement.name()),
                  where(isRangeInside ? range : ""),
                  isAggregated && (!hasBuckets || chance(70))
                      ? innerBuckets + ", " + allTags + innerFill
                      : allTags);
      String tag = name(pick(measurement.tags()));
      List<String> conditions = new ArrayList<>(isRangeInside ? List.of() : List.of(range));
      if (chance(30)) {
        conditions.add(
            pick("x > 5", y + " <= 50.5", "x + 1 > " + y, tag + " = 'lyon'", tag + " =~ /l/"));
      }
      List<String> groups = new ArrayList<>(hasBuckets ? List.of(outerBuckets) : List.of());
      // Rows with equal times have no defined order, so a query that returns raw rows always keeps
      // the series apart with `GROUP BY *`.
      groups.addAll(!isMerged ? List.of("*") : chance(50) ? List.of(tag) : List.of());
      return "SELECT %s FROM (%s)%s%s%s"
          .formatted(
              isRaw
                  ? pick("*", "x", "x * y, y", "sin(x)", "difference(x)")
                  : outerColumns(hasBuckets, y, !mergesAggregates),
              inner,
              conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions),
              groups.isEmpty() ? "" : " GROUP BY " + String.join(", ", groups),
              hasBuckets ? fill() : "");
    }

    /// Returns a statement with `distinct`, `top` or `bottom`. It avoids three quirks of InfluxDB,
    /// which picks an arbitrary point among those with equal times and values, applies `LIMIT` to
    /// the input of `top`, and ignores descending order within a bucket.
    String severalRows() {
      long length = measurement.periodNanos() * random.nextInt(10, 60);
      String extremes = pick("top", "bottom");
      String field = reference(field(kind -> kind == Kind.DISTINCT_FLOAT));
      String tag = name(pick(measurement.tags()));
      boolean isSimultaneous = measurement.timing() == Timing.SIMULTANEOUS;
      String column =
          switch (random.nextInt(5)) {
            case 0 -> call("distinct", reference(field(_ -> true)));
            case 1 -> call("count", call("distinct", reference(field(_ -> true))));
            case 2 -> call(extremes, field + ", " + tag + ", 2");
            case 3 -> call(extremes, field + ", 3") + ", " + tag;
            default ->
                call(
                    extremes,
                    (isSimultaneous ? field : reference(number())) + ", " + random.nextInt(1, 5));
          };
      List<String> groups = new ArrayList<>(chance(50) ? List.of(buckets(length)) : List.of());
      boolean hasBuckets = !groups.isEmpty();
      if (isSimultaneous || chance(40)) {
        groups.add(isSimultaneous ? "*" : name(pick(measurement.tags())));
      }
      return "SELECT %s FROM %s%s%s%s%s"
          .formatted(
              column,
              name(measurement.name()),
              where(closedRange(change.timeNanos() - random.nextLong(length), length)),
              groups.isEmpty() ? "" : " GROUP BY " + String.join(", ", groups),
              hasBuckets ? fill() : "",
              maybe(column.toLowerCase(Locale.ROOT).contains("distinct(") ? 15 : 0, " LIMIT 4"));
    }

    private String innerAggregate() {
      Field field =
          pick(
              measurement.fields().stream()
                  .filter(candidate -> candidate.kind() != Kind.STRING)
                  .toList());
      return call(pick("mean", "sum", "count", "max", "last"), reference(field));
    }

    private String outerColumns(boolean hasBuckets, String y, boolean hasTwo) {
      Supplier<String> aggregate =
          () ->
              call(
                  pick(
                      "sum", "mean", "count", "median", "min", "max", "spread", "stddev", "first",
                      "last"),
                  pick("x", y));
      return hasBuckets && chance(20)
          ? transform(pick("difference", "derivative", "cumulative_sum"), aggregate.get())
          : aggregate.get() + (hasTwo ? ", sum(" + y + ")" : "");
    }

    private long rangeLength(boolean isRaw) {
      if (isRaw || chance(25)) {
        return measurement.periodNanos() * random.nextInt(2, 30);
      }
      return chance(8) ? 300 * DAY : measurement.reachNanos() / 10 * random.nextInt(2, 25);
    }

    // ---- columns

    private String columns(Shape shape) {
      return switch (shape) {
        case RAW ->
            chance(25)
                ? pick("*", "*", "*", "*::field")
                : maybe(8, "time, ")
                    + aliased(this::rawColumn)
                    + maybe(20, ", " + tagReference(tag()));
        case TRANSFORMED_RAW -> aliased(() -> transform(transformation(), reference(number())));
        case LONE_SELECTOR ->
            selector()
                + maybe(30, ", " + tagReference(tag()))
                + maybe(30, ", " + reference(field(_ -> true)));
        case TOTALS, BUCKETS ->
            chance(8)
                ? pick("mean", "mean", "count", "sum", "max", "last") + "(*)"
                : chance(15) ? integral() : aliased(this::aggregateColumn);
        case TRANSFORMED_BUCKETS ->
            aliased(this::transformedAggregate) + maybe(12, ", " + aggregate(number()));
      };
    }

    private String aliased(Supplier<String> column) {
      List<String> columns = new ArrayList<>();
      for (String alias :
          List.of("result", "Température (°C)", "a \"b\".c")
              .subList(0, chance(60) ? 1 : random.nextInt(2, 4))) {
        columns.add(column.get() + maybe(25, word(" AS ") + name(alias)));
      }
      return String.join(", ", columns);
    }

    private String rawColumn() {
      return chance(30) ? arithmetic(() -> reference(number())) : reference(field(_ -> true));
    }

    private String selector() {
      return switch (random.nextInt(5)) {
        case 0 -> percentile();
        case 1, 2 -> call(pick("min", "max"), reference(number()));
        default -> call(pick("first", "last"), reference(field(_ -> true)));
      };
    }

    /// Returns a `percentile` call on a field whose values all differ. InfluxDB's sort is not
    /// stable, so among equal values it would select an arbitrary point.
    private String percentile() {
      return percentile(field(kind -> kind == Kind.DISTINCT_FLOAT));
    }

    /// Returns a `percentile` call. It uses a percentile below 50 only if the query has a single
    /// group, because a small group may have no value of such a low rank. InfluxDB mistakes the
    /// missing value for the end of its input, and drops or misplaces the later groups.
    private String percentile(Field field) {
      String percent =
          hasOneGroup && chance(50) ? pick("5", "25") : pick("50", "75", "95", "99.9", "100");
      return call("percentile", reference(field) + ", " + percent);
    }

    private String aggregateColumn() {
      return switch (random.nextInt(10)) {
        case 0 -> percentile();
        case 1, 2 -> call(pick("count", "first", "last"), reference(field(_ -> true)));
        case 3, 4 -> arithmetic(() -> aggregate(number()));
        case 5 -> mode();
        default -> aggregate(number());
      };
    }

    /// Returns a `mode` call on a field whose values all differ. With repeated values, InfluxDB's
    /// unstable sort would choose arbitrarily between equally frequent ones.
    private String mode() {
      return call("mode", reference(field(kind -> kind == Kind.DISTINCT_FLOAT)));
    }

    /// Returns an `integral` call on a float field, because InfluxDB 1.6 interpolates integers
    /// incorrectly.
    ///
    /// Returns another aggregate instead in two cases where InfluxDB's integral is unreliable. One
    /// is points with equal times, which have no defined order. The other is a result with several
    /// series, because InfluxDB mixes up series unless the integral is the only column of the only
    /// series.
    private String integral() {
      hasIntegral = true;
      return measurement.timing() == Timing.SIMULTANEOUS || !hasOneSeries
          ? aggregate(number())
          : call("integral", reference(floats()) + pick("", ", 1m", ", 1h"));
    }

    private String aggregate(Field field) {
      return chance(35)
          ? call(pick("mean", "mean", "mean", "stddev"), reference(field))
          : exactAggregate(field);
    }

    private String exactAggregate(Field field) {
      return call(
          pick("count", "sum", "median", "min", "max", "first", "last", "spread"),
          reference(field));
    }

    private String transformedAggregate() {
      String function = transformation();
      Field field = number();
      if (chance(8)) {
        return transform(function, percentile(field));
      }
      // If two buckets have the same mean, rounding decides whether their difference is negative.
      // So avoid mean and stddev as input of the non_negative functions if values can repeat.
      boolean needsExactInput =
          function.startsWith("non_negative") && field.kind() != Kind.DISTINCT_FLOAT;
      return transform(function, needsExactInput ? exactAggregate(field) : aggregate(field));
    }

    private String transformation() {
      return pick(
          "difference",
          "non_negative_difference",
          "derivative",
          "non_negative_derivative",
          "moving_average",
          "cumulative_sum");
    }

    private String transform(String function, String input) {
      String parameter =
          switch (function) {
            case "derivative", "non_negative_derivative" ->
                pick("", ", 1s", ", 10s", ", 1h", ", 1d");
            case "moving_average" -> pick(", 2", ", 3", ", 10");
            default -> "";
          };
      return call(function, input + parameter) + maybe(15, pick(" * 8", " / 1000"));
    }

    private String arithmetic(Supplier<String> operand) {
      String first = operand.get();
      return switch (random.nextInt(12)) {
        // In InfluxDB 1.6, abs() does not change integers, so add 0.5 to get a float.
        case 9 -> call(pick("abs", "sin", "cos", "atan", "sqrt"), first + " + 0.5");
        // Adding 0.0123 avoids whole numbers, where a tiny error changes the result of floor or
        // ceil, and avoids the logarithm of zero.
        case 10 -> call(pick("round", "floor", "ceil", "ln", "log2", "log10"), first + " + 0.0123");
        case 11 ->
            pick(
                call("pow", first + ", 2"),
                call("log", first + " + 0.0123, 3"),
                call("atan2", first + ", 2.5"),
                call(pick("tan", "asin", "acos"), first + " / 2000"),
                call("exp", "atan(" + first + ")"));
        case 0 -> first + pick(" + ", " - ", " * ") + operand.get();
        // adding 0.123 keeps the divisor away from zero
        case 1 -> first + " / (" + operand.get() + " + 0.123)";
        case 2 -> "(" + first + " - 32) * 5 / 9";
        case 3 -> pick("100 - ", "2 * ", "-", "1 + 0.5 * ") + first;
        default -> first + pick(" / 100", " * 1.8 + 32", " *-1", "+1", " - 273.15", " / 2", " / 0");
      };
    }

    private String call(String function, String arguments) {
      return (!isFromGrafana && chance(20) ? function.toUpperCase(Locale.ROOT) : function)
          + "("
          + arguments
          + ")";
    }

    // ---- sources and conditions

    private String source() {
      if (measurement.name().startsWith("climate") && chance(20)) {
        return pick(
            "/^climate/",
            "/^(climate|climate_outdoor)$/",
            "\"autogen\"./clim.*/",
            name("climate_outdoor") + ", " + name("climate"));
      }
      String measurementName = name(measurement.name());
      return switch (random.nextInt(40)) {
        case 0 -> pick(name("absent"), "/absent/", measurementName + ", " + name("absent"));
        case 1, 2 -> "/^" + measurement.name() + "$/";
        case 3 -> name("relais") + "." + maybe(50, name("autogen")) + "." + measurementName;
        case 4 ->
            measurementName
                + ", "
                + name(measurement.name().equals("climate") ? "climate_outdoor" : "climate");
        default -> maybe(20, name("autogen") + ".") + measurementName;
      };
    }

    private String where(String range) {
      List<String> parts = new ArrayList<>();
      if (chance(55)) {
        String condition = condition();
        // In `a OR b AND time > t`, InfluxDB applies the time range to `a` too, although AND binds
        // more tightly. So put a condition with OR in parentheses.
        parts.add(
            isFromGrafana || condition.contains(word(" OR ")) ? "(" + condition + ")" : condition);
      }
      if (!range.isEmpty()) {
        parts.add(range);
      }
      return parts.isEmpty()
          ? ""
          : word(" WHERE ")
              + String.join(word(" AND "), isFromGrafana || chance(50) ? parts : parts.reversed());
    }

    private String condition() {
      return switch (random.nextInt(12)) {
        case 0, 1 -> comparison() + word(" OR ") + comparison();
        case 2 -> tagCondition() + word(" OR ") + fieldCondition();
        case 3 -> comparison() + word(" AND ") + comparison();
        case 4 -> comparison() + word(" OR ") + comparison() + word(" AND ") + comparison();
        case 5 -> "(" + comparison() + word(" OR ") + comparison() + word(") AND ") + comparison();
        default -> comparison();
      };
    }

    private String comparison() {
      return chance(65) ? tagCondition() : fieldCondition();
    }

    private String tagCondition() {
      String tag = tag();
      if (chance(60)) {
        return tagReference(tag) + pick(" = ", " = ", "=", " != ", " <> ") + string(tagValue(tag));
      }
      String values = several(3, "|", () -> tagValue(tag).replaceAll("[./]", "\\\\$0"));
      return tagReference(tag)
          + pick(" =~ /", " =~ /", " !~ /")
          + (chance(60)
              ? "^(" + values + ")$"
              : pick(".*", ".+", "^$", "l", "(?i)^[L-Z]", "\\d$", "^lyon$"))
          + "/";
    }

    private String tagValue(String tag) {
      int index = measurement.tags().indexOf(tag);
      return index < 0 || chance(5) ? pick("", "nowhere") : pick(measurement.series()).get(index);
    }

    private String fieldCondition() {
      Field field = field(_ -> true);
      if (field.kind() == Kind.STRING) {
        return reference(field) + pick(" = ", " != ") + string(pick(SamplePoints.STRINGS));
      }
      boolean repeats = field.kind() == Kind.INTEGER || field.kind() == Kind.REPEATING_FLOAT;
      return reference(field)
          + (repeats && chance(30)
              ? pick(" = ", " != ", " <> ")
              : pick(" > ", " >= ", " < ", " <= "))
          + (field.level() + random.nextInt(-6, 7))
          + maybe(25, pick(".0", ".5"));
    }

    // ---- time

    private String openRange(long start, long length) {
      return switch (random.nextInt(6)) {
        case 0 -> "time" + pick(" > ", " >= ") + time(bound(start, length));
        case 1 -> "time" + pick(" < ", " <= ") + time(bound(start, length));
        case 2 -> "time = " + time(pick(points.of(measurement)).timeNanos());
        // An aggregate without `GROUP BY time` gets the lower bound of the time range as its
        // timestamp, so only the upper bound may depend on the clock.
        case 3 -> "time <= now()" + pick("", " - 1h", "-7d", " + 5m");
        default -> "";
      };
    }

    private String closedRange(long start, long length) {
      long from = bound(start, length);
      long to = bound(start + length, length);
      if (isFromGrafana) {
        return "time >= %dms and time <= %dms".formatted(from / MILLISECOND, to / MILLISECOND);
      }
      return "time"
          + pick(" > ", " >= ")
          + time(from)
          + word(" AND ")
          + "time"
          + pick(" < ", " <= ")
          + time(to);
    }

    /// Returns a bound for a time range, at most `length / 2` away from `near`. It is usually the
    /// time of a point or a round time, such as a whole hour.
    private long bound(long near, long length) {
      if (chance(45)) {
        return points.of(measurement).stream()
            .mapToLong(Point::timeNanos)
            .filter(time -> time >= near && (!isFromGrafana || time % MILLISECOND == 0))
            .limit(1)
            .filter(time -> time < near + length / 2)
            .findFirst()
            .orElse(near);
      }
      long unit =
          pick(
              Stream.of(MILLISECOND, SECOND, MINUTE, HOUR, DAY)
                  .filter(size -> size < length / 2)
                  .toList());
      return near / unit * unit;
    }

    private String time(long nanos) {
      Instant instant = Instant.EPOCH.plusNanos(nanos);
      ZonedDateTime local = instant.atZone(ZoneId.of(zone.isEmpty() ? "UTC" : zone));
      if (local.toLocalTime().equals(LocalTime.MIDNIGHT) && chance(70)) {
        return "'" + local.toLocalDate() + "'";
      }
      // Go does not define which instant is meant by a local time that occurs twice.
      boolean isUnique =
          local.withEarlierOffsetAtOverlap().equals(local.withLaterOffsetAtOverlap());
      if (isUnique && nanos % MILLISECOND == 0 && chance(25)) {
        return string(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local).replace('T', ' '));
      }
      return switch (random.nextInt(7)) {
        case 0 -> Long.toString(nanos);
        case 1, 2 -> duration(nanos);
        case 3 ->
            string(
                DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                    instant.atOffset(ZoneOffset.ofHours(2))));
        case 4 -> "'" + instant.plusNanos(HOUR) + "' - 1h";
        default -> "'" + instant + "'";
      };
    }

    /// Returns a `time(...)` grouping. It avoids the cases in which InfluxDB's buckets overlap or
    /// are misaligned at a daylight-saving change: intervals below six hours that do not divide an
    /// hour, and intervals above an hour with an offset.
    private String buckets(long length) {
      boolean changesClock = zone.equals(change.zone());
      Interval interval =
          pick(
              INTERVALS.stream()
                  .filter(size -> size.nanos() >= length / 120 && size.nanos() <= length * 2)
                  .filter(
                      size -> !changesClock || HOUR % size.nanos() == 0 || size.nanos() >= 6 * HOUR)
                  .toList());
      long offset = interval.nanos() / 4 * pick(List.of(1, 2, -1, 5));
      int offsetPercent = changesClock && interval.nanos() > HOUR ? 0 : 15;
      return "time(" + interval.literal() + maybe(offsetPercent, ", " + duration(offset)) + ")";
    }

    private String fill() {
      return maybe(
          isFromGrafana ? 95 : 60,
          " fill(" + pick("null", "none", "previous", "linear", pick("0", "0", "-1", "2.5")) + ")");
    }

    /// Never generates OFFSET without LIMIT, because InfluxDB's manual says that this gives
    /// inconsistent results.
    private String limit(boolean hasManyRows) {
      return word(" LIMIT ")
          + pick("1", "3", "10", "50")
          + maybe(hasManyRows ? 35 : 5, word(" OFFSET ") + random.nextInt(5));
    }

    // ---- names

    private Field number() {
      return field(kind -> kind != Kind.STRING);
    }

    private Field floats() {
      return field(kind -> kind != Kind.STRING && kind != Kind.INTEGER);
    }

    private Field field(Predicate<Kind> isWanted) {
      return chance(2)
          ? new Field("no_field", Kind.DISTINCT_FLOAT, 0, 0)
          : pick(
              measurement.fields().stream().filter(field -> isWanted.test(field.kind())).toList());
    }

    private String reference(Field field) {
      return name(field.name()) + maybe(hasCasts ? 40 : 0, "::field");
    }

    private String tag() {
      return chance(3) ? "no_tag" : pick(measurement.tags());
    }

    private String tagReference(String tag) {
      return name(tag) + (hasCasts ? "::tag" : "");
    }

    private String name(String name) {
      return isFromGrafana || !name.matches("\\w+") ? '"' + name.replace("\"", "\\\"") + '"' : name;
    }

    private String word(String keyword) {
      return isLowerCase ? keyword.toLowerCase(Locale.ROOT) : keyword;
    }
  }

  private static String string(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  private static String duration(long nanos) {
    if (nanos % MINUTE == 0) {
      return nanos % HOUR == 0 ? nanos / HOUR + "h" : nanos / MINUTE + "m";
    }
    if (nanos % MILLISECOND == 0) {
      return nanos % SECOND == 0 ? nanos / SECOND + "s" : nanos / MILLISECOND + "ms";
    }
    return nanos + "ns";
  }

  private String several(int countMax, String separator, Supplier<String> part) {
    return Stream.generate(part)
        .limit(random.nextInt(1, countMax + 1))
        .distinct()
        .collect(joining(separator));
  }

  private String maybe(int percent, String text) {
    return chance(percent) ? text : "";
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private String pick(String... choices) {
    return pick(List.of(choices));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
