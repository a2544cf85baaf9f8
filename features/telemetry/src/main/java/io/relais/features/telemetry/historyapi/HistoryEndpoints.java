package io.relais.features.telemetry.historyapi;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.api.Curves;
import io.relais.api.Items;
import io.relais.api.LatestValues;
import io.relais.api.Role;
import io.relais.api.SqlQuery;
import io.relais.api.SqlResult;
import io.relais.broker.control.FieldCheck;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.rest.Times;
import io.relais.rest.http.Exchange;
import io.relais.rules.history.Column;
import io.relais.rules.history.ExportFormat;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Queries;
import io.relais.rules.history.Query;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Rows;
import io.relais.rules.history.TagFilter;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The REST endpoints that read recorded time series data. Every node has its own copy of that
/// data, so the node that receives a request serves it, with a warning if it may lack points.
public final class HistoryEndpoints {
  static final String TAG_DESCRIPTION =
      "Only series with this tag, like `site:lyon`. Repeat it for other tags, or for more values of the"
          + " same tag";
  private static final String FORMAT_DESCRIPTION = "`csv` (default) or `parquet`";
  private static final String RAW_DESCRIPTION =
      "Whether CSV contains strings unchanged, even if a spreadsheet would run them as formulas";

  private static final Pattern CALENDAR_STEP = Pattern.compile("(\\d{1,2})(mo|y)");

  private interface QueryTask<T extends @Nullable Object> {
    T runQuery(Queries queries) throws IOException;
  }

  private final Telemetry telemetry;
  private final Clock clock;

  public HistoryEndpoints(Telemetry telemetry, Clock clock) {
    this.clock = clock;
    this.telemetry = telemetry;
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/history/measurements",
            Role.VIEWER,
            "List the measurements in the history, with their tags and fields")
        .givesPageOf(io.relais.api.Measurement.class)
        .handler(this::measurements);
    ofSeries(
            operations.get("/api/v1/history/series", Role.VIEWER, "List the series in the history"))
        .givesPageOf(io.relais.api.Series.class)
        .handler(this::series);
    ofSeries(
            operations.get(
                "/api/v1/history/latest", Role.VIEWER, "List the latest values of each series"))
        .givesPageOf(LatestValues.class)
        .handler(this::latest);
    ofRange(
            operations.get(
                "/api/v1/history/query", Role.VIEWER, "Get the values of a field over time"))
        .requires("field")
        .gives(Curves.class)
        .handler(this::curves);
    ofRange(
            operations.get(
                "/api/v1/history/export",
                Role.VIEWER,
                "Download the values of a field, or all points if no field is given"))
        .query("format", String.class, FORMAT_DESCRIPTION)
        .query("raw", boolean.class, RAW_DESCRIPTION)
        .query(
            "localTime",
            boolean.class,
            "Whether CSV has fixed-width times in `timeZone`, like `2027-01-31 13:00:00.000`, for spreadsheets and pandas")
        .query(
            "label",
            String.class,
            "The name of the value column, like `energy (kWh per day)`; default: the field")
        .givesOther("application/octet-stream")
        .acceptsBasic()
        .does(this::export);
    operations
        .post(
            "/api/v1/history/sql",
            Role.OPERATOR,
            "Run one SELECT statement; each measurement is a table")
        .readOnly()
        .requiresUnscopedKey()
        .takes(SqlQuery.class)
        .gives(SqlResult.class)
        .handler(this::sql);
    operations
        .post(
            "/api/v1/history/sql/export",
            Role.OPERATOR,
            "Download the result of one SELECT statement")
        .readOnly()
        .requiresUnscopedKey()
        .query("format", String.class, FORMAT_DESCRIPTION)
        .query("raw", boolean.class, RAW_DESCRIPTION)
        .takes(SqlQuery.class)
        .givesOther("application/octet-stream")
        .does(this::exportSql);
  }

  private static Operations.Draft ofSeries(Operations.Draft call) {
    return call.query("measurement", String.class, "Only series of this measurement")
        .query("tag", String[].class, TAG_DESCRIPTION)
        .query(
            "filter",
            String.class,
            "Only series whose measurement or tags contain this text, ignoring case");
  }

  private static Operations.Draft ofRange(Operations.Draft call) {
    return call.query("measurement", String.class, "The name of the rule")
        .requires("measurement")
        .query("field", String.class, "The name of the field")
        .query("tag", String[].class, TAG_DESCRIPTION)
        .query(
            "from",
            String.class,
            "Start time, like `-1h` (default), `2027-01-31T12:00:00Z`, or milliseconds since 1970")
        .query("to", String.class, "End time, in the same format as `from`; default `now`")
        .query(
            "aggregate",
            String.class,
            "`mean` (default), `time-weighted-mean`, `min`, `max`, `last`, `count`, `sum`, `increase`"
                + " for a counter, `p1` to `p99`, `changes` for state changes (not in exports), or `none` for"
                + " raw points")
        .query(
            "step",
            String.class,
            "Aggregation interval, like `10s`, or `1mo` and `1y` for calendar months and years; the"
                + " default gives about 600 points")
        .query(
            "timeZone",
            String.class,
            "Time zone, like `Europe/Paris`; dates and steps begin at midnight in this zone")
        .query(
            "previous",
            boolean.class,
            "Whether each series begins with its last value before the range");
  }

  private <T extends @Nullable Object> T runQuery(QueryTask<T> task) {
    try {
      return task.runQuery(telemetry.queries());
    } catch (QueryException e) {
      throw ApiException.badRequest(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw ApiException.unavailable("The history is unavailable: " + e.getMessage());
    }
  }

  /// Writes the waiting messages to the history now, instead of at its next commit, and warns the
  /// caller if points may still be missing.
  ///
  /// @param measurement the measurement to flush, or empty for all measurements
  /// @return the warning, or null
  private @Nullable String flush(Call call, String measurement) {
    String warning =
        telemetry.flushHistory(name -> measurement.isEmpty() || name.equalsIgnoreCase(measurement));
    call.warn(warning);
    return warning;
  }

  /// Like [#flush], and also warns of every gap in the tables that the statement names.
  private @Nullable String flushForSql(Call call) {
    String sql = statement(call);
    String lag = flush(call, "");
    Predicate<String> isNamed =
        name ->
            Pattern.compile("(?i)(?<!\\w)" + Pattern.quote(name) + "(?!\\w)").matcher(sql).find();
    String warning = joined(lag, gaps(isNamed, 0, Long.MAX_VALUE));
    call.warn(warning);
    return warning;
  }

  private @Nullable String gaps(Predicate<String> isRead, long fromMillis, long belowMillis) {
    return runQuery(
            unused ->
                Optional.ofNullable(
                    telemetry.history().describeGaps(isRead, fromMillis, belowMillis)))
        .orElse(null);
  }

  /// @return null if there is no warning
  static @Nullable String joined(@Nullable String... warnings) {
    String all = Stream.of(warnings).filter(Objects::nonNull).collect(joining(". "));
    return all.isEmpty() ? null : all;
  }

  /// Warns the caller if the history may lack points of a board's measurements.
  public void warnAboutBoard(Call call, Set<String> measurements) {
    // The tile of a device names no measurement, and may read any.
    Predicate<String> isShown = name -> measurements.contains(name) || measurements.contains("");
    call.warn(telemetry.freshness().warning(isShown, List.of()));
  }

  /// Writes the waiting messages of a board's measurements to the history.
  ///
  /// @param includesUnsynced whether to include messages that the store has not synced to disk yet,
  ///   which forces a sync
  public void flushForBoard(Set<String> measurements, boolean includesUnsynced) {
    telemetry.flushForBoard(measurements::contains, includesUnsynced);
  }

  // ---- series

  private NavigableMap<String, Measurement> byName() {
    var all = new TreeMap<String, Measurement>(String.CASE_INSENSITIVE_ORDER);
    runQuery(Queries::measurements)
        .forEach(measurement -> all.put(measurement.name(), measurement));
    return all;
  }

  private Items<io.relais.api.Measurement> measurements(Call call) {
    flush(call, "");
    var all = byName();
    return Pages.of(
        all.navigableKeySet(),
        call,
        name -> {
          Measurement measurement = requireNonNull(all.get(name));
          return new io.relais.api.Measurement(
              name,
              names(measurement, Column.Kind.TAG),
              names(measurement, Column.Kind.NUMBER),
              names(measurement, Column.Kind.TEXT),
              measurement.series().size());
        });
  }

  private static List<String> names(Measurement measurement, Column.Kind kind) {
    return measurement.columns(kind).stream().map(Column::name).toList();
  }

  private SeriesPage page(Call call) {
    flush(call, Objects.requireNonNullElse(call.query("measurement"), ""));
    return new SeriesPage(SeriesPage.Request.of(call), byName());
  }

  private Items<io.relais.api.Series> series(Call call) {
    return page(call).describe();
  }

  private Items<LatestValues> latest(Call call) {
    SeriesPage page = page(call);
    return runQuery(queries -> page.latest(queries::exactLatest, call::warn));
  }

  /// Returns the latest values of the measurements. It first reads the points that are waiting to
  /// be written, and then the stored points. In the opposite order, a point that is written between
  /// the two reads would be missed.
  public LatestReadings latestReadings(Set<String> measurements) {
    return runQuery(
        queries ->
            new LatestReadings(
                telemetry.unwrittenPoints(measurements::contains), queries.measurements()));
  }

  private static TagFilter tags(Call call) {
    return tags(call.repeated("tag"));
  }

  public static TagFilter tags(List<String> written) {
    Map<String, Set<String>> tags = new HashMap<>();
    for (String tag : written) {
      int colon = tag.indexOf(':');
      if (colon < 1) {
        throw ApiException.invalid(
            "tag", "is '" + tag + "'; write a name and a value, like site:lyon");
      }
      tags.computeIfAbsent(tag.substring(0, colon), unused -> new HashSet<>())
          .add(tag.substring(colon + 1));
    }
    return new TagFilter(tags);
  }

  // ---- values

  private Query query(Call call, boolean needsField) {
    var check = new FieldCheck();
    String measurement = Objects.requireNonNullElse(call.query("measurement"), "");
    check.require(!measurement.isEmpty(), "measurement", "is missing; it is the name of a rule");
    String field = call.query("field");
    check.require(
        field != null || !needsField,
        "field",
        "is missing; GET /api/v1/history/measurements lists the fields");
    Instant now = clock.instant();
    ZoneId zone = Times.zone("timeZone", call.query("timeZone"));
    long from =
        millis(
            call.query("from"),
            zone,
            Times.instant("from", call.query("from"), now.minus(Duration.ofHours(1)), now, check));
    long below =
        millis(call.query("to"), zone, Times.instant("to", call.query("to"), now, now, check));
    check.require(from < below, "from", "must be earlier than 'to'");
    String aggregate =
        Objects.requireNonNullElse(call.query("aggregate"), field == null ? "none" : "mean");
    check.require(
        Query.isAggregate(aggregate) || (needsField && aggregate.equals(Query.CHANGES)),
        "aggregate",
        "is '%s'; use mean, time-weighted-mean, min, max, last, count, sum, increase, p1 to p99, %sor none"
            .formatted(aggregate, needsField ? "changes, " : ""));
    check.require(
        needsField || field != null || aggregate.equals("none"), "aggregate", "needs a field");
    boolean previous = call.flag("previous");
    check.require(
        !previous || (field != null && !aggregate.matches("count|sum|increase")),
        "previous",
        "needs a field, and an aggregate other than count, sum or increase");
    String given = call.query("step");
    long step = given == null ? Query.stepFor(below - from) : stepMillis(given);
    check.require(step > 0, "step", "is '" + given + "'; write it like 10s, 5m, 1h, 1mo or 1y");
    check.throwIfAny();
    return new Query(measurement, field, tags(call), from, below, aggregate, step, zone, previous);
  }

  /// Parses a query's `step` (the interval between result points), which is a duration or a number
  /// of months or years.
  ///
  /// @return 0 if the string is not a valid step
  private static long stepMillis(String written) {
    Matcher calendar = CALENDAR_STEP.matcher(written);
    if (calendar.matches()) {
      return Long.parseLong(calendar.group(1))
          * (calendar.group(2).equals("y") ? 12 : 1)
          * Query.MONTH_MILLIS;
    }
    return Objects.requireNonNullElse(Times.duration(written), Duration.ZERO).toMillis();
  }

  /// Converts a time parameter to epoch milliseconds. A date without a time means midnight in
  /// `zone`.
  static long millis(@Nullable String written, @Nullable ZoneId zone, Instant inUtc) {
    return zone != null && written != null && written.matches("\\d+-\\d+-\\d+")
        ? Math.max(
            0, inUtc.atZone(ZoneOffset.UTC).withZoneSameLocal(zone).toInstant().toEpochMilli())
        : inUtc.toEpochMilli();
  }

  private Curves curves(Call call) {
    Query query = query(call, true);
    return curves(query, flush(call, query.measurement()));
  }

  public Curves curves(Query query) {
    return curves(query, null);
  }

  private Curves curves(Query query, @Nullable String warning) {
    Instant upTo =
        // read before the query, so that the response is complete up to this time
        telemetry.freshness().upTo(query.measurement());
    var found = runQuery(queries -> queries.curves(query));
    return new Curves(
        found.series().stream()
            .map(curve -> new Curves.Curve(curve.tags(), curve.points()))
            .toList(),
        Instant.ofEpochMilli(query.fromMillis()),
        Instant.ofEpochMilli(query.belowMillis()),
        query.isRaw() ? 0 : query.stepMillis(),
        upTo,
        found.truncated(),
        found.gaps().stream()
            .map(
                gap ->
                    new Curves.Gap(
                        Instant.ofEpochMilli(gap.fromMillis()),
                        Instant.ofEpochMilli(gap.toMillis())))
            .toList(),
        query.aggregate(),
        warning);
  }

  private static String statement(Call call) {
    String sql = call.body(SqlQuery.class).sql();
    if (sql == null || sql.isBlank()) {
      throw ApiException.invalid("sql", "is missing or empty");
    }
    return sql;
  }

  private SqlResult sql(Call call) {
    String warning = flushForSql(call);
    Rows found = runQuery(queries -> queries.sql(statement(call)));
    return new SqlResult(found.columns(), found.rows(), found.truncated(), warning);
  }

  // ---- files

  private void export(Call call) throws IOException {
    Query query = query(call, false);
    ExportFormat format = format(call);
    boolean hasLocalTimes = call.flag("localTime");
    if (hasLocalTimes && format == ExportFormat.PARQUET) {
      throw ApiException.invalid("localTime", "applies only to CSV; Parquet has timestamps in UTC");
    }
    String label = call.query("label");
    if (label != null) {
      var check = new FieldCheck().require(query.field() != null, "label", "needs a field");
      check.name("label", label);
      check.throwIfAny();
    }
    String lag = flush(call, query.measurement());
    call.warn(
        joined(
            lag,
            gaps(query.measurement()::equalsIgnoreCase, query.fromMillis(), query.belowMillis())));
    send(
        call,
        query.measurement().replaceAll("[^\\w-]", "_"),
        runQuery(queries -> queries.export(query, format, hasLocalTimes, label)));
  }

  private void exportSql(Call call) throws IOException {
    flushForSql(call);
    send(call, "history", runQuery(queries -> queries.export(statement(call), format(call))));
  }

  private static ExportFormat format(Call call) {
    String name = Objects.requireNonNullElse(call.query("format"), "csv");
    return switch (name) {
      case "csv" -> call.flag("raw") ? ExportFormat.RAW_CSV : ExportFormat.CSV;
      case "parquet" -> ExportFormat.PARQUET;
      default -> throw ApiException.invalid("format", "is '" + name + "'; use csv or parquet");
    };
  }

  private static void send(Call call, String name, Queries.Export export) throws IOException {
    try (export) {
      boolean isCsv = format(call) != ExportFormat.PARQUET;
      sendFile(
          call,
          name + (isCsv ? ".csv" : ".parquet"),
          isCsv ? "text/csv; charset=utf-8" : "application/vnd.apache.parquet",
          export.file());
    }
  }

  static void sendFile(Call call, String name, String type, Path file) throws IOException {
    Exchange exchange = call.exchange();
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange
        .getResponseHeaders()
        .set("Content-Disposition", "attachment; filename=\"" + name + '"');
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    exchange.sendResponseHeaders(200, Files.size(file));
    Files.copy(file, exchange.getResponseBody());
    exchange.getResponseBody().close();
  }
}
