package io.relais.features.telemetry.imports;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.PayloadTime;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds and parses the time of each row of a file. Data loggers often write the date and the time
/// of day in two separate columns.
///
/// Owner: one import, which must first pass all rows to [#survey].
final class TimeColumns {
  private static final int SERIES_MAX = 100_000;
  private static final List<String> NAMES =
      List.of(
          ("_time,time,timestamp,datetime,last_changed,ts,date,date time,time stamp,date and time,created_at,last_updated,epoch,unixtime,dateutc,"
                  + "zeitstempel,zeitpunkt,datum zeit,datum uhrzeit,zeit,datum,horodatage,horodate,date heure,date et heure,fecha hora,fecha y hora,fecha,day,jour,uhrzeit,heure,hora,hour,tijd")
              .split(",", -1));
  private static final Pattern HOUR_NAME =
      Pattern.compile("time|hour|zeit|uhrzeit|stunde|heure|hora|ora|tijd|uur");
  private static final Pattern ZONE = Pattern.compile("(?i)(UTC|GMT) ?([-+]\\d\\d?(:?\\d\\d)?)?");

  /// @param clock the time of day, or null if `first` contains the complete time
  record Written(String first, @Nullable String clock) {
    String text() {
      return clock == null ? first : first + " " + clock;
    }

    boolean isDateAlone() {
      return clock == null && first.indexOf(':') < 0 && TimeCells.isDate(first);
    }
  }

  /// @param direction 1 if the rows are in ascending order of time, or -1 if they are in descending
  ///   order
  private record Position(long nanos, int direction) {}

  private final Import.Options options;
  private final Findings findings;
  private final long nowNanos;
  private ZoneId zone;
  private CsvPreview preview = new CsvPreview("");
  private List<String> columns = List.of();
  private @Nullable PayloadTime times;
  private @Nullable DateTimeFormatter dates; // set if the user's time format covers only the date
  private final DateOrder order;
  private final Map<Object, Position> positions = new HashMap<>(); // by series
  private Position latest = new Position(0, 0);

  TimeColumns(
      Import.Options options, @Nullable ZoneId ruleZone, Findings findings, long nowMillis) {
    this.options = options;
    this.findings = findings;
    zone = requireNonNullElse(options.zone(), requireNonNullElse(ruleZone, ZoneId.of("UTC")));
    order = new DateOrder(Instant.ofEpochMilli(nowMillis).atZone(zone).getYear());
    nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
  }

  /// Inspects the beginning of a CSV file.
  ///
  /// @return a predicate that recognizes the name of the time column. The first row with such a
  ///   name is the header
  Predicate<String> preview(String start) {
    preview = new CsvPreview(start);
    String dates = options.timeColumn() == null ? preview.dateColumn(this::isTime) : null;
    return dates == null ? this::isTime : dates::equals;
  }

  private boolean isTime(String column) {
    String given = options.timeColumn();
    return given == null
        ? NAMES.contains(plain(column))
        : given.equalsIgnoreCase(column)
            || given.regionMatches(true, 0, column + "+", 0, column.length() + 1);
  }

  /// Normalizes a column name. For example, `Date/Time (UTC)` becomes `date time`.
  private static String plain(String column) {
    return column
        .toLowerCase(Locale.ROOT)
        .replaceFirst(" *[(\\[][^;]*[)\\]]$|[, _]+(utc|gmt|local)[-+:\\d]*$", "")
        .replaceAll("[-/ #]+|(?<=date)_", " ")
        .strip();
  }

  private void choose(Map<String, @Nullable Object> cells) throws Unreadable {
    String given = options.timeColumn();
    List<String> names = List.copyOf(cells.keySet());
    List<String> named =
        names.stream()
            .filter(this::isTime)
            .sorted(Comparator.comparingInt(column -> NAMES.indexOf(plain(column))))
            .toList();
    List<String> values = names.stream().map(name -> text(cells.get(name))).toList();
    int dateByValue = given == null ? TimeCells.dateIn(values) : -1;
    if (named.isEmpty() && dateByValue < 0) {
      throw FileText.invalid("There is no time column. Give its name with --time-column.");
    }
    Predicate<String> hasClock = column -> TimeCells.isClock(text(cells.get(column)));
    Predicate<String> hasDate = column -> TimeCells.isDate(text(cells.get(column)));
    String first = named.isEmpty() ? names.get(dateByValue) : named.getFirst();
    columns = List.of(first);
    if (given != null && !given.equalsIgnoreCase(first)) {
      columns = List.of(first, given.substring(first.length() + 1));
    } else if (hasClock.test(first)
        && (!hasDate.test(first) || HOUR_NAME.matcher(plain(first)).matches())) {
      Stream.concat(named.stream(), names.stream())
          .filter(hasDate.and(column -> !column.equals(first)))
          .findFirst()
          .ifPresent(date -> columns = List.of(date, first));
    } else if (hasDate.test(first) && !first.equals("time")) {
      Stream.concat(
              names.stream().filter(column -> HOUR_NAME.matcher(plain(column)).matches()),
              names.stream()
                  .skip(names.indexOf(first) + 1L)
                  .limit(1)
                  .filter(
                      column ->
                          Stream.of(plain(column).split("[ _]", -1))
                              .anyMatch(
                                  word ->
                                      HOUR_NAME.matcher(word).matches()
                                          || word.matches("start|from|von|début"))))
          .filter(hasClock)
          .findFirst()
          .ifPresent(clock -> columns = List.of(first, clock));
      int clock = TimeCells.clockNextTo(names.indexOf(first), values);
      if (columns.size() == 1 && given == null && clock >= 0 && !preview.hasTimesOfDay(first)) {
        columns = List.of(first, names.get(clock));
        findings.note(
            "%s is treated as the time of day for %s. If it is a value, use --time-column '%2$s'."
                .formatted(names.get(clock), first));
      }
    }
    Matcher zoneMatcher =
        ZONE.matcher(
            columns + findings.units.getOrDefault(columns.getLast(), "") + findings.titleZone);
    if (options.zone() == null && zoneMatcher.find()) {
      try {
        zone =
            ZoneId.of(
                "UTC"
                    + requireNonNullElse(zoneMatcher.group(2), "")
                        .replaceFirst("^(.)(\\d:)", "$10$2"));
      } catch (DateTimeException e) {
        throw FileText.invalid(
            "The header specifies the time zone "
                + zoneMatcher.group()
                + ". Set a valid time zone with --time-zone.");
      }
    }
    names.stream()
        .filter(column -> column.matches("(?i)tz(_\\w+)?|time[_ ]?zone|utc[_ ]?offset"))
        .forEach(
            column ->
                findings.note(
                    "The column "
                        + column
                        + " does not change the times. If they have no offset, use --time-zone."));
    String format = options.timeFormat();
    if (format != null && columns.size() == 2 && !format.matches(".*[HhKk].*")) {
      dates =
          new DateTimeFormatterBuilder()
              .parseCaseInsensitive()
              .appendPattern(format.replace('y', 'u'))
              .toFormatter(Locale.ENGLISH)
              .withResolverStyle(ResolverStyle.STRICT);
    }
    times = new PayloadTime(null, zone, dates == null ? format : null);
  }

  private static String text(@Nullable Object cell) {
    // Spreadsheets put a narrow no-break space before AM and PM.
    return cell == null ? "" : Trees.text(cell).replace('\u202F', ' ');
  }

  /// Removes the time cells from a row, and returns their values.
  Written take(FileRow row) throws Unreadable {
    Map<String, @Nullable Object> cells = row.cells();
    if (columns.isEmpty()) {
      if (row.measurement() != null && options.zone() == null) {
        zone = ZoneId.of("UTC"); // InfluxDB 3 exports UTC times without an offset
      }
      choose(cells);
    }
    String first = take(cells, columns.getFirst());
    if (columns.size() == 1) {
      return new Written(first, null);
    }
    String clock = take(cells, columns.getLast());
    if (options.timeFormat() != null && dates == null) {
      return new Written(first, clock);
    }
    String date =
        first.indexOf(':') < 0 ? first : first.substring(0, Math.max(0, first.lastIndexOf(' ')));
    return new Written(
        dates == null ? TimeCells.normalizeDate(date) : date, TimeCells.normalizeClock(clock));
  }

  private static String take(Map<String, @Nullable Object> cells, String column) throws Unreadable {
    Object cell = cells.remove(column);
    if (cell == null) {
      throw FileText.invalid("There is no value in the time column " + column + ".");
    }
    return text(cell);
  }

  /// Learns whether the day or the month comes first.
  void survey(Written time) throws Unreadable {
    if (!TimeCells.beginsWithFourDigits(time.first)) {
      order.survey(time.first);
    }
    if (time.first.length() <= 11 && time.first.contains("E+")) {
      throw FileText.invalid(
          "A spreadsheet has rounded the time to " + time.first + ". Import the original file.");
    }
  }

  /// Converts a time to epoch nanoseconds. In the hour that repeats when daylight saving time ends,
  /// an ambiguous time is resolved so that each series continues in ascending or descending order.
  long nanos(Written written, Object series) throws Unreadable {
    // Some meters count the hours from 1 to 24, so 24:00 is the end of the given day.
    boolean endsDay = written.clock != null && written.clock.matches("24(:00){0,2}");
    String time =
        normalize(
            endsDay
                ? new Written(written.first, "23" + requireNonNull(written.clock).substring(2))
                : written);
    PayloadTime reader = requireNonNull(times);
    try {
      Position seriesPosition = positions.get(series);
      Position last = seriesPosition == null ? latest : seriesPosition;
      long nanos = reader.nanos(time, nowNanos, last.nanos);
      if (seriesPosition != null && Long.signum(nanos - last.nanos) != last.direction) {
        nanos = reader.nanos(time, nowNanos, nanos + last.direction * TimeUnit.HOURS.toNanos(1));
      }
      nanos += endsDay ? TimeUnit.HOURS.toNanos(1) : 0;
      latest =
          new Position(
              nanos, nanos == last.nanos ? last.direction : Long.signum(nanos - last.nanos));
      if (seriesPosition != null || positions.size() < SERIES_MAX) {
        positions.put(series, latest);
      }
      return nanos;
    } catch (Unreadable e) {
      throw e.reason().equals("wrong-clock")
          ? FileText.invalid(
              "The time "
                  + written.text()
                  + " is before the year 2000, or in the future. Numbers are read as Unix timestamps,"
                  + " unless --time-format says otherwise. In a spreadsheet, format the column as a date.")
          : noTime(written);
    }
  }

  private static Unreadable noTime(Written written) {
    return FileText.invalid(
        "\""
            + Texts.cut(written.text(), 80)
            + "\" is not a time. Specify its format with --time-format, like 'dd/MM/yy HH:mm', choose"
            + " another --time-column, or delete the row if it contains totals.");
  }

  private String normalize(Written time) throws Unreadable {
    if (dates != null) {
      try {
        return LocalDate.parse(time.first, dates) + " " + time.clock;
      } catch (DateTimeException e) {
        throw noTime(time);
      }
    }
    return options.timeFormat() != null || TimeCells.beginsWithFourDigits(time.first)
        ? time.text()
        : order.normalize(TimeCells.withMonthNumber(time.text()));
  }

  ZoneId zone() {
    return zone;
  }

  String describe() {
    return String.join(" and ", columns)
        + (options.timeFormat() != null ? ", as " + options.timeFormat() : order.describe());
  }
}
