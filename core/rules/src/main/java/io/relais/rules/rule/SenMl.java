package io.relais.rules.rule;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Resolves the records of a SenML pack (RFC 8428). A base name becomes the tag `bn`.
final class SenMl {
  /// Times below this value are relative to the arrival time.
  private static final double ABSOLUTE_SECONDS = 1 << 28;

  private static final Map<String, String> CBOR_LABELS =
      Map.of(
          "bn", "-2", "bt", "-3", "bv", "-5", "bs", "-6", "n", "0", "v", "2", "vs", "3", "vb", "4",
          "s", "5", "t", "6");

  private SenMl() {}

  static Decoded read(@Nullable Object pack, long arrivalNanos) throws Unreadable {
    if (!(pack instanceof List<?> records) || !records.stream().allMatch(Map.class::isInstance)) {
      throw invalid("it must be an array of objects");
    }
    List<Reading> readings = new ArrayList<>();
    Map<String, String> tags = Map.of();
    BigDecimal baseTime = BigDecimal.ZERO;
    BigDecimal baseValue = BigDecimal.ZERO;
    BigDecimal baseSum = BigDecimal.ZERO;
    for (Object record : records) {
      if (get(record, "bn") instanceof String base) {
        tags = base.isEmpty() ? Map.of() : Map.of("bn", Texts.name(base));
      }
      baseTime = requireNonNullElse(number(record, "bt"), baseTime);
      baseValue = requireNonNullElse(number(record, "bv"), baseValue);
      baseSum = requireNonNullElse(number(record, "bs"), baseSum);
      String time =
          time(
              baseTime.add(requireNonNullElse(number(record, "t"), BigDecimal.ZERO)), arrivalNanos);
      String name = get(record, "n") instanceof String given ? given : "";
      BigDecimal value = number(record, "v");
      Object other = get(record, "vs") == null ? get(record, "vb") : get(record, "vs");
      readings.add(new Reading(time, tags, name, value == null ? other : baseValue.add(value)));
      BigDecimal sum = number(record, "s");
      if (sum != null) {
        readings.add(new Reading(time, tags, Trees.join(name, "sum"), baseSum.add(sum)));
      }
    }
    return new Decoded(Format.SENML, pack, readings, null);
  }

  private static @Nullable String time(BigDecimal seconds, long arrivalNanos) {
    if (seconds.signum() == 0) {
      return null;
    }
    BigDecimal absolute =
        seconds.doubleValue() < ABSOLUTE_SECONDS
            ? seconds.add(BigDecimal.valueOf(arrivalNanos, 9))
            : seconds;
    return absolute.setScale(9, RoundingMode.DOWN).toPlainString();
  }

  private static @Nullable Object get(Object record, String label) {
    Map<?, ?> members = Trees.members(record);
    return members.get(members.containsKey(label) ? label : CBOR_LABELS.get(label));
  }

  private static @Nullable BigDecimal number(Object record, String label) throws Unreadable {
    Object value = get(record, label);
    if (value instanceof Number number) {
      return Double.isFinite(number.doubleValue()) ? new BigDecimal(number.toString()) : null;
    }
    if (value != null) {
      throw invalid("\"" + label + "\" must be a number");
    }
    return null;
  }

  private static Unreadable invalid(String problem) {
    return new Unreadable(Reason.INVALID_PAYLOAD, "The payload is not SenML: " + problem + ".");
  }
}
