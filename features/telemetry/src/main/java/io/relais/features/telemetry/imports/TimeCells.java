package io.relais.features.telemetry.imports;

import io.relais.rules.rule.TimeSpellings;
import java.time.DateTimeException;
import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Recognizes dates and times of day by their values, so that headers can be in any language.
final class TimeCells {
  private static final String COLON_CLOCK =
      "\\d\\d?[:h]\\d\\d(:\\d\\d([.,]\\d+)?)?( ?[AP]M)?( ?(Z|UTC|\\+\\d\\d:?\\d\\d))?";
  private static final Pattern CLOCK =
      Pattern.compile("(?i)" + COLON_CLOCK + "|([01]?\\d|2[0-4])\\.[0-5]\\d\\.[0-5]\\d");
  private static final Pattern INTERVAL =
      Pattern.compile("(\\d\\d?:\\d\\d(?::\\d\\d)?) ?[-–~] ?\\d\\d?:\\d\\d(?::\\d\\d)?");

  /// Matches a date, optionally followed by the midnight time that spreadsheets append.
  private static final Pattern DATE =
      Pattern.compile("\\d{1,4}([-./ ])\\w{1,9}\\1\\d{1,4}( 0?0:00(:00)?)?");

  private static final Pattern SLASHED_TIMESTAMP =
      Pattern.compile("(?i)\\d\\d?([-/.])\\d\\d?\\1\\d{2,4},? " + COLON_CLOCK);
  private static final Pattern COMPACT_DATE =
      Pattern.compile("(20\\d\\d)(0[1-9]|1[0-2])([0-3]\\d)");

  /// Matches a date with spaces after the dots, as written in Czech, Hungarian and Korean.
  private static final Pattern SPACED_DATE =
      Pattern.compile("(\\d{1,4})\\. ?(\\d\\d?)\\. ?(\\d{1,4})\\.?");

  private static final Pattern EAST_ASIAN_DATE =
      Pattern.compile("(\\d{4})[年년] ?(\\d\\d?)[月월] ?(\\d\\d?)[日일]");

  private static final Pattern SHORT_DATE =
      Pattern.compile(
          "((0?[1-9]|[12]\\d)\\.(0[1-9]|1[0-2])|(0?[1-9]|1[0-2])\\.([12]\\d|3[01]))\\.\\d\\d");

  private static final String WEEKDAY = "(?i)(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?";
  private static final String YEAR = "(?<year>\\d{4}|\\d\\d)(?![\\d:])(?: at)?";
  private static final List<Pattern> NAMED_MONTH_DATES =
      List.of(
          Pattern.compile(WEEKDAY + "(?<month>[a-z]{3,9})\\.? +(?<day>\\d\\d?),? " + YEAR),
          Pattern.compile(
              WEEKDAY + "(?<day>\\d\\d?)\\.?[-/ ](?<month>[a-z]{3,9})[.,]?[-/ ]" + YEAR));

  private TimeCells() {}

  /// Whether a cell is a date without a time of day. A cell like `13.03.26` is also a time of day.
  static boolean isDate(String cell) {
    return DATE.matcher(normalizeDate(cell)).matches()
        && (!isClock(cell) || SHORT_DATE.matcher(cell).matches());
  }

  /// Whether a cell is a time of day, or an interval like `08:00-08:15`.
  static boolean isClock(String cell) {
    return CLOCK.matcher(cell).matches() || INTERVAL.matcher(cell).matches();
  }

  /// Returns the index of the row's date or timestamp. A date next to a time of day takes
  /// precedence.
  ///
  /// @return -1 if the row has none
  static int dateIn(List<String> cells) {
    int first = -1;
    for (int i = 0; i < cells.size(); i++) {
      String cell = cells.get(i);
      if (isDate(cell) && clockNextTo(i, cells) >= 0) {
        return i;
      }
      first = first < 0 && isTimestamp(cell) ? i : first;
    }
    return first;
  }

  private static boolean isTimestamp(String cell) {
    try {
      var unused = TimeSpellings.read(withMonthNumber(cell));
      return true;
    } catch (DateTimeException e) {
      // A date like 03/04/2026 is ambiguous on its own, but still a timestamp. The order of day and
      // month is determined later, from the whole file.
      return SLASHED_TIMESTAMP.matcher(cell).matches();
    }
  }

  /// Returns the index of the time of day that belongs to a date.
  ///
  /// @return -1 if there is none, or if all values in the row are times of day, as in a table of
  ///   sunrise times
  static int clockNextTo(int date, List<String> cells) {
    if (IntStream.range(0, cells.size()).allMatch(i -> i == date || isClock(cells.get(i)))) {
      return -1;
    }
    if (date + 1 < cells.size() && isClock(cells.get(date + 1))) {
      return date + 1;
    }
    return date > 0 && isClock(cells.get(date - 1)) ? date - 1 : -1;
  }

  /// Normalizes regional date formats that [TimeSpellings] cannot parse.
  static String normalizeDate(String cell) {
    for (Pattern spelling : List.of(COMPACT_DATE, EAST_ASIAN_DATE)) {
      Matcher date = spelling.matcher(cell);
      if (date.matches()) {
        return date.replaceFirst("$1-$2-$3");
      }
    }
    Matcher date = SPACED_DATE.matcher(cell);
    return date.matches() ? date.replaceFirst("$1.$2.$3") : withMonthNumber(cell);
  }

  /// Rewrites a date like `Dec 30, 2026` or `30-Dec-26` at the start of a time as `2026-12-30`. Any
  /// other time is returned unchanged.
  static String withMonthNumber(String time) {
    for (Pattern spelling : NAMED_MONTH_DATES) {
      Matcher date = spelling.matcher(time);
      if (date.lookingAt()) {
        String name = date.group("month").toUpperCase(Locale.ROOT);
        for (Month month : Month.values()) {
          if (month.name().startsWith(name)) {
            String year = date.group("year");
            return (year.length() == 2 ? "20" : "")
                + year
                + "-"
                + month.getValue()
                + "-"
                + date.group("day")
                + time.substring(date.end());
          }
        }
      }
    }
    return time;
  }

  /// Whether a time begins with a year or is a Unix timestamp, so that it needs no rewriting.
  static boolean beginsWithFourDigits(String time) {
    for (int i = 0; i < 4; i++) {
      if (i == time.length() || time.charAt(i) < '0' || time.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  /// Normalizes a time of day to the format with colons. For an interval, returns its start.
  static String normalizeClock(String cell) {
    Matcher interval = INTERVAL.matcher(cell);
    if (interval.matches()) {
      return interval.group(1);
    }
    if (cell.matches("\\d\\d?(\\.\\d\\d){1,2}")) {
      return cell.replace('.', ':');
    }
    return cell.length() <= 2 ? cell + ":00" : cell.replace('h', ':');
  }
}
