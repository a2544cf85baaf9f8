package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNull;

import io.relais.features.alarms.ValueConditions;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Rule;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Describes the alarms on values for operators.
final class AlarmTexts {
  private AlarmTexts() {}

  static String subject(String name, Map<String, String> tags) {
    return tags.entrySet().stream()
        .map(tag -> " " + tag.getKey() + ":" + tag.getValue().replaceAll("\\p{Cc}", "?"))
        .collect(Collectors.joining("", name, ""));
  }

  static Trouble beyond(String subject, Rule.Condition condition, SeriesState.Breach breach) {
    return new Trouble(
        ValueConditions.OUT_OF_RANGE,
        subject,
        breach.value(),
        breach.limit(),
        "%s is %s, %s %s%s"
            .formatted(
                condition.field(),
                number(breach.value()),
                breach.isAbove() ? "above" : "below",
                number(breach.limit()),
                condition.duration().isZero()
                    ? ""
                    : " for " + time(condition.duration().toMillis())));
  }

  static Trouble silent(String subject, Rule.Condition condition, long millis) {
    return new Trouble(
        ValueConditions.MISSING,
        subject,
        millis / 1e3,
        requireNonNull(condition.silence()).toMillis() / 1e3,
        "no %s for %s"
            .formatted(
                condition.field() == null ? "data" : "value of " + condition.field(),
                time(millis)));
  }

  /// @param listed how many of the `count` series have their own alarm
  static Trouble summary(String subject, Rule.Condition condition, int count, int listed) {
    return new Trouble(
        condition.silence() == null ? ValueConditions.OUT_OF_RANGE : ValueConditions.MISSING,
        subject,
        count,
        listed,
        (listed == 0 ? "" : "and " + (count - listed) + " more: ")
            + count
            + (count == 1 ? " series meets this condition" : " series meet this condition"));
  }

  private static String number(double value) {
    return new BigDecimal(value).round(new MathContext(7)).stripTrailingZeros().toPlainString();
  }

  /// Formats a duration, for example as `1h30m`.
  private static String time(long millis) {
    return Duration.ofSeconds(millis / 1_000).toString().substring(2).toLowerCase(Locale.ROOT);
  }
}
