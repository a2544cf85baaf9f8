package io.relais.cluster.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// How far the system clock was ahead of the store's clock, for each period of time. A period
/// begins when the node starts, and when the system clock is set forward or back after running long
/// enough to be trusted (see [#afterStep]). Only the offset of the current period can change, so a
/// correction of the system clock does not move the times of earlier periods.
///
/// Owner: immutable. Limits: [#PERIODS_MAX] periods. Beyond that, adjacent periods are merged.
final class ClockOffsets {
  static final int PERIODS_MAX = 1_000;

  /// If the offset changes by less than this, the system clock does not count as having been set.
  private static final long TOLERANCE_MILLIS = 1_000;

  private static final long TRUSTED_AFTER_MILLIS = Duration.ofDays(1).toMillis();

  /// Covers the times from before the first recorded period.
  private static final Period FIRST = new Period(Long.MIN_VALUE, 0);

  /// The offsets of a node on which the store's clock has always been equal to the system clock.
  static final ClockOffsets NONE = new ClockOffsets(List.of(FIRST));

  /// @param startMillis the start of the period, on the store's clock. It ends where the next
  ///   period starts
  private record Period(long startMillis, long offsetMillis) {}

  private final List<Period> periods;

  private ClockOffsets(List<Period> periods) {
    this.periods = periods;
  }

  /// Parses the result of [#format].
  ///
  /// @throws IllegalArgumentException if the string has a different format
  static ClockOffsets parse(String text) {
    List<Period> periods = new ArrayList<>(List.of(FIRST));
    for (String pair : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
      String[] numbers = pair.split(":", -1);
      if (numbers.length != 2 || Long.parseLong(numbers[0]) <= periods.getLast().startMillis) {
        throw new IllegalArgumentException(
            "expected START:OFFSET with ascending start times, but found '" + pair + "'");
      }
      periods.add(new Period(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])));
    }
    return new ClockOffsets(periods);
  }

  /// Returns one `START:OFFSET` pair for each change of the offset, separated by spaces.
  String format() {
    var text = new StringJoiner(" ");
    for (int i = 1; i < periods.size(); i++) {
      Period period = periods.get(i);
      if (period.offsetMillis != periods.get(i - 1).offsetMillis) {
        text.add(period.startMillis + ":" + period.offsetMillis);
      }
    }
    return text.toString();
  }

  long currentMillis() {
    return periods.getLast().offsetMillis;
  }

  /// Whether a measured offset equals the current offset, within the tolerance.
  boolean matches(long offsetMillis) {
    return Math.abs(offsetMillis - currentMillis()) < TOLERANCE_MILLIS;
  }

  /// Returns how far the system clock was ahead of the store's clock at the given time. Times in
  /// the future have the current offset.
  long millisAt(long logTimeMillis) {
    int index = periods.size() - 1;
    while (periods.get(index).startMillis > logTimeMillis) {
      index--;
    }
    return periods.get(index).offsetMillis;
  }

  /// Returns the offsets after the node has started, which begins a new period with its own offset.
  ClockOffsets afterStart(long logTimeMillis, long offsetMillis) {
    return with(new Period(logTimeMillis, matches(offsetMillis) ? currentMillis() : offsetMillis));
  }

  /// Returns the offsets after the system clock was stepped. Usually the clock was wrong since the
  /// start of the current period, so the new offset applies to that whole period.
  ///
  /// But if the period has lasted at least a day, and longer than the size of the step, the clock
  /// is trusted: it has only drifted, or the machine was suspended. A new period then begins, so
  /// that earlier times stay as they are.
  ClockOffsets afterStep(long logTimeMillis, long offsetMillis) {
    Period current = periods.getLast();
    long stepMillis = Math.abs(offsetMillis - current.offsetMillis);
    boolean wasTrusted =
        current.startMillis <= logTimeMillis - Math.max(TRUSTED_AFTER_MILLIS, stepMillis);
    return with(new Period(wasTrusted ? logTimeMillis : current.startMillis, offsetMillis));
  }

  private ClockOffsets with(Period newest) {
    List<Period> next = new ArrayList<>(periods);
    next.removeIf(period -> period.startMillis >= newest.startMillis);
    next.add(newest);
    while (next.size() > PERIODS_MAX) {
      next.remove(leastImportant(next));
    }
    return new ClockOffsets(next);
  }

  /// Returns the index of the past period that can be merged into the previous period with the
  /// least error. A merged period takes the previous period's clock offset, which shifts the
  /// timestamps that users see for it. The error is this shift divided by the period's age.
  private static int leastImportant(List<Period> periods) {
    long nowMillis = periods.getLast().startMillis;
    int best = 1;
    double smallestError = Double.MAX_VALUE;
    for (int i = 1; i < periods.size() - 1; i++) {
      double shiftMillis = Math.abs(periods.get(i).offsetMillis - periods.get(i - 1).offsetMillis);
      double error = shiftMillis / (nowMillis - periods.get(i + 1).startMillis + 1);
      if (error < smallestError) {
        smallestError = error;
        best = i;
      }
    }
    return best;
  }
}
