package io.relais.spi;

import java.math.BigInteger;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats sizes and durations in the notation of the configuration file.
///
/// - A size is a whole number with the unit `B`, `KiB`, `MiB`, `GiB` or `TiB`, such as `256KiB`. A
///   number without a unit is in bytes.
/// - A duration is a whole number with the unit `ms`, `s`, `m`, `h` or `d`, such as `500ms`. A
///   number without a unit is in seconds.
public final class Units {
  /// The value of a duration setting that is set to `never`: 4,294,967,295 seconds, which is the
  /// longest session expiry interval in MQTT 5.
  public static final Duration NEVER = Duration.ofSeconds(0xFFFF_FFFFL);

  private static final Pattern NUMBER_AND_UNIT = Pattern.compile("(\\d{1,18})\\s?([A-Za-z]*)");
  private static final String[] SIZES = {"B", "KiB", "MiB", "GiB", "TiB"};

  private Units() {}

  /// Parses a size, such as `256KiB`.
  ///
  /// @return The size in bytes.
  /// @throws IllegalArgumentException If the string is not a valid size, or the size does not fit
  ///   into a `long`. The exception's message is written to follow the name of a setting, so you
  ///   can call this method from [Violations#parses].
  public static long parseSize(String text) {
    Matcher written = NUMBER_AND_UNIT.matcher(text.strip());
    if (written.matches()) {
      String unit = written.group(2).isEmpty() ? "B" : written.group(2);
      for (int power = 0; power < SIZES.length; power++) {
        if (SIZES[power].equals(unit)) {
          return times(written.group(1), 1L << (10 * power), text);
        }
      }
      for (String known : SIZES) {
        if (unit.matches("(?i)" + known.charAt(0) + "(i?B)?")) {
          throw new IllegalArgumentException(
              "is '%s'; did you mean %s%s? The units are B, KiB, MiB, GiB and TiB"
                  .formatted(text, written.group(1), known));
        }
      }
    }
    throw new IllegalArgumentException(
        "is '%s'; write a size like 65536, 256KiB, 1MiB or 2GiB".formatted(text));
  }

  /// Parses a duration, such as `10s`. This method does not accept `never`.
  ///
  /// @throws IllegalArgumentException If the string is not a valid duration, or the duration is too
  ///   long. The exception's message is written to follow the name of a setting, so you can call
  ///   this method from [Violations#parses].
  public static Duration parseDuration(String text) {
    Matcher written = NUMBER_AND_UNIT.matcher(text.strip());
    if (written.matches()) {
      long millis =
          switch (written.group(2)) {
            case "ms" -> 1;
            case "", "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            case "d" -> 86_400_000;
            default -> 0;
          };
      if (millis > 0) {
        return Duration.ofMillis(times(written.group(1), millis, text));
      }
    }
    throw new IllegalArgumentException(
        "is '%s'; write a duration like 500ms, 10s, 5m, 2h or 30d".formatted(text));
  }

  /// Formats a size with the largest unit that divides it exactly. For example, 2048 becomes
  /// `2KiB`, and 2049 becomes `2049`.
  public static String size(long bytes) {
    int power = 0;
    long rest = bytes;
    while (rest != 0 && rest % 1024 == 0 && power < SIZES.length - 1) {
      rest /= 1024;
      power++;
    }
    return power == 0 ? Long.toString(bytes) : rest + SIZES[power];
  }

  /// Formats a duration with the largest unit that divides it exactly, such as `90s` or `2h`.
  /// Fractions of a millisecond are ignored, and [#NEVER] becomes `never`.
  public static String duration(Duration duration) {
    if (duration.equals(NEVER)) {
      return "never";
    }
    long millis = duration.toMillis();
    if (millis % 1_000 != 0) {
      return millis + "ms";
    }
    long seconds = millis / 1_000;
    if (seconds != 0 && seconds % 86_400 == 0) {
      return seconds / 86_400 + "d";
    }
    if (seconds != 0 && seconds % 3_600 == 0) {
      return seconds / 3_600 + "h";
    }
    return seconds != 0 && seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
  }

  private static long times(String number, long factor, String text) {
    try {
      return new BigInteger(number).multiply(BigInteger.valueOf(factor)).longValueExact();
    } catch (ArithmeticException tooLarge) {
      throw new IllegalArgumentException("is '%s', which is too large".formatted(text), tooLarge);
    }
  }
}
