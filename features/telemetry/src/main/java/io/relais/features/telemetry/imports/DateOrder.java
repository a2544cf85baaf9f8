package io.relais.features.telemetry.imports;

import io.relais.rules.rule.Unreadable;
import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Learns from all dates of a file how to read those like `12/30/26` and `30.12.2026`. A year with
/// two digits is in this century.
///
/// Owner: one import, which must first pass all dates to [#survey].
final class DateOrder {
  private static final Pattern DATE =
      Pattern.compile("(\\d\\d?)([-/]|\\. ?)(\\d\\d?)(?:[-/]|\\. ?)(\\d{4}|\\d\\d(?!\\d))");

  private static final int RECENT_YEARS = 5;
  private static final int MONTHLY_YEARS_MAX = 20;

  private final int shortYearMax;
  // the first and last numbers of the dates with a two-digit year
  private final BitSet firsts = new BitSet();
  private final BitSet lasts = new BitSet();
  private final BitSet monthsOfLasts = new BitSet(); // the pairs of middle and last numbers
  private boolean hasDayFirst;
  private boolean hasMonthFirst;

  DateOrder(int currentYear) {
    shortYearMax = currentYear % 100;
  }

  void survey(String time) {
    Matcher date = DATE.matcher(time);
    if (date.lookingAt()) {
      int first = Integer.parseInt(date.group(1));
      hasDayFirst |= first > 12;
      hasMonthFirst |= Integer.parseInt(date.group(3)) > 12;
      if (date.group(4).length() == 2) {
        firsts.set(first);
        int last = Integer.parseInt(date.group(4));
        lasts.set(last);
        monthsOfLasts.set(100 * last + Integer.parseInt(date.group(3)));
      }
    }
  }

  /// Rewrites the date at the start of a time as year, month and day. Any other time is returned
  /// unchanged.
  String normalize(String time) throws Unreadable {
    Matcher date = DATE.matcher(time);
    if (!date.lookingAt()) {
      return time;
    }
    boolean hasPoints = date.group(2).startsWith(".");
    boolean isDayFirst = hasDayFirst || (hasPoints && !hasMonthFirst);
    if (isDayFirst == hasMonthFirst) {
      throw FileText.invalid(
          "Cannot determine whether the day or the month comes first in "
              + time
              + ". Specify the order with --time-format, like 'dd/MM/yyyy HH:mm' or 'M/d/yy h:mm a'.");
    }
    boolean hasShortYear = date.group(4).length() == 2;
    if (hasShortYear && isDayFirst && mayHaveYearFirst(hasPoints)) {
      throw FileText.invalid(
          "Cannot determine whether the day or the year comes first in "
              + time
              + ". Specify the order with --time-format, like 'dd/MM/yy HH:mm' or 'yy/MM/dd HH:mm'.");
    }
    return (hasShortYear ? "20" : "")
        + date.group(4)
        + "-"
        + date.group(isDayFirst ? 3 : 1)
        + "-"
        + date.group(isDayFirst ? 1 : 3)
        + time.substring(date.end());
  }

  /// Whether dates like `26/03/01` can be read with the year first, and are then more plausible:
  /// they cover fewer years, or equally many but more recent ones.
  private boolean mayHaveYearFirst(boolean hasPoints) {
    int lastMax = lasts.length() - 1;
    if (firsts.length() - 1 > shortYearMax || lasts.get(0) || lastMax > 31) {
      return false;
    }
    boolean isRecent = lastMax <= shortYearMax && lastMax > shortYearMax - RECENT_YEARS;
    if (firsts.cardinality() == lasts.cardinality()) {
      return firsts.length() > lasts.length() && !(hasPoints && isRecent);
    }
    // Readings on a fixed day of each month also have more years than days.
    boolean isMonthly =
        isRecent
            && lasts.cardinality() <= MONTHLY_YEARS_MAX
            && monthsOfLasts.cardinality() >= 2 * lasts.cardinality();
    return firsts.cardinality() < lasts.cardinality() && !isMonthly;
  }

  /// Returns the order that the dates have revealed, for appending to the name of their column.
  String describe() {
    return hasDayFirst ? ", day first" : hasMonthFirst ? ", month first" : "";
  }
}
