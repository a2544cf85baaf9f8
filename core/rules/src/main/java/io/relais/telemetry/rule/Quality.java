package io.relais.telemetry.rule;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gateways for PLCs send 0 or an old value when they cannot read one, and say so beside it. Words
/// have one meaning. Codes do not: 0 is bad in OPC DA and good in OPC UA. So a rule lists them in
/// `ignore`, like `q=0`. Immutable.
public final class Quality {
  /// The keys that say how good the value beside them is.
  private static final List<String> KEYS =
      List.of(
          "q",
          "Q",
          "qc",
          "quality",
          "Quality",
          "qualityCode",
          "QualityCode",
          "statusCode",
          "StatusCode");

  /// From here on, a status of OPC UA is bad.
  private static final long BAD_STATUS = 1L << 31;

  private final List<Map.Entry<String, String>> badCodes;

  Quality(List<String> ignored) {
    badCodes =
        ignored.stream()
            .map(entry -> entry.split("=", 2))
            .filter(parts -> parts.length == 2)
            .map(parts -> Map.entry(parts[0], parts[1]))
            .toList();
  }

  public static boolean isValueKey(String key) {
    return key.equals("v") || key.equals("val") || key.equalsIgnoreCase("value");
  }

  /// Whether the rule ignores an object for its code.
  boolean isIgnored(@Nullable Object reading) {
    for (Map.Entry<String, String> code : badCodes) {
      if (code.getValue().equals(Trees.textAt(reading, code.getKey()))) {
        return true;
      }
    }
    return false;
  }

  public static boolean isBad(@Nullable Object reading) {
    if (reading instanceof Map<?, ?> members) {
      for (String key : KEYS) {
        if (saysBad(members.get(key))) {
          return true;
        }
      }
      return members.get("Status") instanceof Map<?, ?> status && saysBad(status);
    }
    return false;
  }

  private static boolean saysBad(@Nullable Object indicator) {
    return switch (indicator) {
      case Boolean isGood -> !isGood;
      case String word -> word.equals("false") || word.regionMatches(true, 0, "bad", 0, 3);
      case Number code -> code.longValue() >= BAD_STATUS;
      case Map<?, ?> status -> saysBad(status.get("Code")) || saysBad(status.get("Symbol"));
      case null, default -> false;
    };
  }

  static void report(String name, Points to) {
    to.onNotice(
        Unreadable.Reason.BAD_QUALITY,
        "The device reports bad quality for \"%s\", so the value is left out. Check its sensor or connection."
            .formatted(name.isEmpty() ? "value" : name));
  }
}
