package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNull;

import io.relais.features.alarms.ValueConditions;
import io.relais.node.feature.AlarmKind;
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

  static AlarmKind kindOf(Rule.Condition condition) {
    if (condition.offline()) {
      return ValueConditions.OFFLINE;
    }
    return condition.silence() == null ? ValueConditions.OUT_OF_RANGE : ValueConditions.MISSING;
  }

  static Trouble of(String subject, Rule.Condition condition, SeriesState state, long nowMillis) {
    if (condition.offline()) {
      long millis = state.metMillis() + Math.max(0, nowMillis - state.sinceMillis());
      return new Trouble(
          ValueConditions.OFFLINE,
          subject,
          millis / 1e3,
          state.metMillis() / 1e3,
          "the device is offline" + lasting(millis));
    }
    return condition.silence() == null
        ? beyond(subject, condition, state.breach(), state.metMillis())
        : silent(subject, condition, nowMillis - state.seenMillis());
  }

  private static Trouble beyond(
      String subject, Rule.Condition condition, SeriesState.Breach breach, long millis) {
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
                lasting(millis)));
  }

  private static String lasting(long millis) {
    return millis < 1_000 ? "" : " for " + time(millis);
  }

  static Trouble noDevice(String subject) {
    return new Trouble(
        ValueConditions.OFFLINE,
        subject,
        "this condition watches nothing, because discovery is off or the rule records no device with"
            + " an availability topic or an expiry; use silence instead");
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
        kindOf(condition),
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
