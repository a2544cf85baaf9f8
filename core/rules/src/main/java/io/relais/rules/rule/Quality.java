package io.relais.rules.rule;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Detects values of bad quality. When a PLC gateway cannot read a value, it sends 0 or a stale
/// value, with a quality indicator next to it. Words like `bad` are unambiguous, but numeric codes
/// are not: 0 is bad in OPC DA and good in OPC UA. So a rule lists its bad codes in `ignore`, for
/// example `q=0`. Immutable.
public final class Quality {
  /// The keys that indicate the quality of the value next to them.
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

  /// OPC UA status codes at or above this value are bad.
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

  /// Whether an object of the payload has a quality code that the data rule lists in `ignore`, such
  /// as `q=0`.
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
        if (indicatesBad(members.get(key))) {
          return true;
        }
      }
      return members.get("Status") instanceof Map<?, ?> status && indicatesBad(status);
    }
    return false;
  }

  private static boolean indicatesBad(@Nullable Object indicator) {
    return switch (indicator) {
      case Boolean isGood -> !isGood;
      case String word -> word.equals("false") || word.regionMatches(true, 0, "bad", 0, 3);
      case Number code -> code.longValue() >= BAD_STATUS;
      case Map<?, ?> status ->
          indicatesBad(status.get("Code")) || indicatesBad(status.get("Symbol"));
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
