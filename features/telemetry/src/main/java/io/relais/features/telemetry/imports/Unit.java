package io.relais.features.telemetry.imports;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A unit, expressed as a multiple of its base unit. For example, `kW` is 1,000 times `W`.
record Unit(String base, BigDecimal factor) {
  private static final Pattern METRIC =
      Pattern.compile(
          "([nµμumchkKMGT]?)(Wh?|VA?h?|Ah?|varh?|VAr|Hz|Pa|bar|J|Ω|lx|g|m|L|l|s|B|b|B/s|b/s|bps)");
  private static final Pattern BINARY = Pattern.compile("([KMGT])i([Bb](?:/s)?)");
  private static final Map<String, Integer> POWERS =
      Map.of("n", -9, "u", -6, "m", -3, "c", -2, "h", 2, "k", 3, "K", 3, "M", 6, "G", 9, "T", 12);
  private static final Map<String, Integer> SECONDS =
      Map.of(
          "min", 60, "mins", 60, "h", 3_600, "hour", 3_600, "hours", 3_600, "day", 86_400, "days",
          86_400, "week", 604_800, "weeks", 604_800);

  /// Parses a unit name. An unknown unit is its own base unit.
  static Unit of(String name) {
    Matcher metric = METRIC.matcher(name.equalsIgnoreCase("kWh") ? "kWh" : name);
    if (metric.matches()) {
      return new Unit(
          metric.group(2),
          BigDecimal.ONE.scaleByPowerOfTen(
              POWERS.getOrDefault(metric.group(1).replaceAll("[µμ]", "u"), 0)));
    }
    Matcher binary = BINARY.matcher(name);
    if (binary.matches()) {
      return new Unit(
          binary.group(2), BigDecimal.valueOf(1_024).pow(1 + "KMGT".indexOf(binary.group(1))));
    }
    Integer seconds = SECONDS.get(name);
    return seconds != null
        ? new Unit("s", BigDecimal.valueOf(seconds))
        : new Unit(
            name.replace("℃", "C")
                .replace("℉", "F")
                .replaceFirst("^(?:[°º*]|[Dd]eg)? ?([CF])$", "°$1"),
            BigDecimal.ONE);
  }

  /// Whether this is a recognized unit, whose meaning is certain.
  boolean isKnown() {
    return METRIC.matcher(base).matches() || base.matches("°[CF]");
  }

  /// @param other the target unit, which must have the same base unit
  BigDecimal convert(BigDecimal number, Unit other) {
    return number.multiply(factor).divide(other.factor, MathContext.DECIMAL128);
  }
}
