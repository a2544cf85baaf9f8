package io.relais.rules.rule;

import static java.util.Objects.requireNonNullElse;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recognizes the common formats for a date with a time. `01/03/2026` is not supported, because it
/// is ambiguous.
public final class TimeSpellings {
  private static final String CLOCK =
      "(?<hour>\\d\\d?):(?<minute>\\d\\d?)(?::(?<second>\\d\\d?)(?:[.,](?<fraction>\\d+))?)?(?: ?(?<half>[AP]M\\b))?";
  private static final String DIGITS =
      "(?<hour>\\d\\d)(?<minute>\\d\\d)(?<second>\\d\\d)?(?:[.,](?<fraction>\\d+))?(?<half>)";
  private static final String ISO = "0000-00-00T00:00:00";
  private static final String WEEKDAY = "(?:[A-Z]{3,9},? )?";
  private static final List<Pattern> SPELLINGS =
      Stream.of(
              "(?<year>\\d{4})[-/.](?<month>\\d\\d?)[-/.](?<day>\\d\\d?)(?:(?:[T _,]+|-(?=\\d+:\\d+:))"
                  + CLOCK
                  + ")?",
              "(?<day>\\d\\d?)\\.(?<month>\\d\\d?)\\.(?<year>\\d{4})(?:[T ,]+" + CLOCK + ")?",
              "(?<year>\\d{4})(?<month>\\d\\d)(?<day>\\d\\d)[T _-]?" + DIGITS,
              WEEKDAY + "(?<day>\\d\\d?)[ -](?<month>[A-Z]{3})[ -](?<year>\\d{4}) " + CLOCK,
              WEEKDAY + "(?<month>[A-Z]{3}) +(?<day>\\d\\d?),? (?<year>\\d{4}),? " + CLOCK,
              WEEKDAY + "(?<month>[A-Z]{3}) +(?<day>\\d\\d?) " + CLOCK + " (?<year>\\d{4})")
          .map(regex -> Pattern.compile(regex + " ?(?<zone>.*)", Pattern.CASE_INSENSITIVE))
          .toList();

  /// Matches a UTC offset. Text after the offset is allowed, because Go, Java and JavaScript write
  /// the name of the time zone there.
  private static final Pattern OFFSET =
      Pattern.compile("(?:UTC|GMT)?([-+]\\d\\d?(?::?\\d\\d){0,2}|Z)(?:[ \\[].*)?");

  /// The UTC offsets of time zone abbreviations, in hours. Only unambiguous abbreviations are
  /// included.
  private static final Map<String, Integer> HOURS =
      Map.of("UTC", 0, "GMT", 0, "CET", 1, "CEST", 2, "EET", 2, "EEST", 3, "JST", 9);

  private static final List<String> MONTHS =
      List.of("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" "));

  /// @param zone the time zone, or null if the string has none
  public record Written(LocalDateTime time, @Nullable ZoneId zone) {}

  private TimeSpellings() {}

  /// @throws DateTimeException if the string is not a time in a known format
  public static Written read(String text) {
    Written iso = readIso(text);
    if (iso != null) {
      return iso;
    }
    for (Pattern spelling : SPELLINGS) {
      Matcher parts = spelling.matcher(text);
      if (parts.matches()) {
        String month = parts.group("month").toUpperCase(Locale.ROOT);
        var date =
            LocalDate.of(
                number(parts, "year"),
                month.length() == 3 ? MONTHS.indexOf(month) + 1 : Integer.parseInt(month),
                number(parts, "day"));
        return new Written(date.atTime(clock(parts)), zone(parts.group("zone")));
      }
    }
    throw new DateTimeException("No usual spelling");
  }

  /// Reads the most common spelling, whose pattern would dominate the import of a CSV file.
  ///
  /// @return null unless the text is like `2026-03-01T12:00:00.5Z`, or has an offset or no zone
  private static @Nullable Written readIso(String text) {
    if (text.length() < ISO.length()) {
      return null;
    }
    for (int i = 0; i < ISO.length(); i++) {
      char expected = ISO.charAt(i);
      char found = text.charAt(i);
      if (expected == '0' ? !isDigit(found) : found != expected && !(i == 10 && found == ' ')) {
        return null;
      }
    }
    int end = ISO.length();
    int nanos = 0;
    if (text.startsWith(".", end) && end + 1 < text.length() && isDigit(text.charAt(end + 1))) {
      end++;
      for (int unit = 100_000_000; end < text.length() && isDigit(text.charAt(end)); unit /= 10) {
        nanos += unit * (text.charAt(end++) - '0');
      }
    }
    boolean isUtc = end == text.length() - 1 && text.charAt(end) == 'Z';
    if (end < text.length() && !isUtc && text.charAt(end) != '+' && text.charAt(end) != '-') {
      return null;
    }
    return new Written(
        LocalDateTime.of(
            100 * twoDigits(text, 0) + twoDigits(text, 2),
            twoDigits(text, 5),
            twoDigits(text, 8),
            twoDigits(text, 11),
            twoDigits(text, 14),
            twoDigits(text, 17),
            nanos),
        isUtc ? ZoneOffset.UTC : zone(text.substring(end)));
  }

  private static boolean isDigit(char character) {
    return character >= '0' && character <= '9';
  }

  private static int twoDigits(String text, int at) {
    return 10 * (text.charAt(at) - '0') + text.charAt(at + 1) - '0';
  }

  private static LocalTime clock(Matcher parts) {
    String half = requireNonNullElse(parts.group("half"), "");
    int hour = number(parts, "hour");
    String fraction = requireNonNullElse(parts.group("fraction"), "") + "000000000";
    return LocalTime.of(
        half.isEmpty() ? hour : hour % 12 + (half.equalsIgnoreCase("PM") ? 12 : 0),
        number(parts, "minute"),
        number(parts, "second"),
        Integer.parseInt(fraction, 0, 9, 10));
  }

  private static int number(Matcher parts, String name) {
    return Integer.parseInt(requireNonNullElse(parts.group(name), "0"));
  }

  private static @Nullable ZoneId zone(String text) {
    if (text.isEmpty()) {
      return null;
    }
    String upper = text.toUpperCase(Locale.ROOT);
    Matcher offset = OFFSET.matcher(upper);
    if (offset.matches()) {
      return ZoneOffset.of(offset.group(1));
    }
    Integer hours = HOURS.get(upper);
    return hours == null ? ZoneId.of(text) : ZoneOffset.ofHours(hours);
  }
}
