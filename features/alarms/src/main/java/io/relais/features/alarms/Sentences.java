package io.relais.features.alarms;

import io.relais.api.Alarm;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Says an alarm as one would to a person.
final class Sentences {
  private Sentences() {}

  /// Of an alarm about Relais itself.
  static String title(Alarm alarm) {
    return "Relais on "
        + alarm.node()
        + ", "
        + alarm.name().replace('-', ' ')
        + (alarm.subject() == null ? "" : " (" + alarm.subject() + ")");
  }

  /// Like `-4 °C for 5 minutes`.
  static String finding(Alarm alarm, Alarm.Watch watch) {
    String lasting = watch.seconds() == 0 ? "" : " for " + time(watch.seconds());
    if (alarm.name().equals(ValueConditions.MISSING.name())) {
      return "no data" + lasting;
    }
    if (watch.binary()) {
      return lasting.isEmpty() ? "just now" : lasting.strip();
    }
    return new BigDecimal(alarm.value(), new MathContext(7)).stripTrailingZeros().toPlainString()
        + (watch.unit() == null ? "" : " " + watch.unit())
        + lasting;
  }

  /// In the largest unit that fits exactly, or at least five times.
  static String time(long seconds) {
    TimeUnit unit =
        Stream.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.MINUTES)
            .filter(one -> seconds % one.toSeconds(1) == 0 || seconds >= one.toSeconds(5))
            .findFirst()
            .orElse(TimeUnit.SECONDS);
    long count = seconds / unit.toSeconds(1);
    return count
        + " "
        + unit.name().toLowerCase(Locale.ROOT).replaceFirst("s$", count == 1 ? "" : "s");
  }
}
