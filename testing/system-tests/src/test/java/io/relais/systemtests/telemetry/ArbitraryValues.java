package io.relais.systemtests.telemetry;

import java.math.BigInteger;
import java.util.List;
import java.util.SplittableRandom;

/// Generates values that are hard to store: a `Double`, a `BigInteger`, a `Boolean` or a `String`.
final class ArbitraryValues {
  private static final List<Double> FLOATS =
      List.of(0.1, 1e-320, Double.MAX_VALUE, -Double.MIN_NORMAL, 1e22, 0x1p53, 123456.789e3);
  private static final List<String> WORDS =
      List.of("none", "unavailable", "NaN", "true", "21", "007", "1.10", "1,234", "=1+1", "-", "");
  private static final List<String> PIECES =
      List.of("a", "é", "😀", "ň", " ", ",", ";", "\"", "'", "\\", "\n", "\t", "#", "=", "\u2028");

  private final SplittableRandom random;

  ArbitraryValues(long seed) {
    random = new SplittableRandom(seed);
  }

  Object next() {
    return switch (random.nextInt(10)) {
      case 0 -> oneOf(FLOATS);
      case 1 -> finiteDouble();
      case 2 -> BigInteger.valueOf(random.nextInt(-1_000, 1_000));
      case 3 -> BigInteger.valueOf(random.nextLong());
      case 4 -> nearPowerOfTwo(oneOf(List.of(53, 63, 64)));
      case 5 -> random.nextBoolean();
      case 6 -> oneOf(WORDS);
      case 7 -> text(oneOf(List.of(99, 100, 101, 1_025, 3_000)));
      default -> text(random.nextInt(1, 12));
    };
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private double finiteDouble() {
    double value = Double.longBitsToDouble(random.nextLong());
    return Double.isFinite(value) ? value : finiteDouble();
  }

  private BigInteger nearPowerOfTwo(int exponent) {
    BigInteger near = BigInteger.TWO.pow(exponent).add(BigInteger.valueOf(random.nextInt(-2, 3)));
    return random.nextBoolean() ? near : near.negate();
  }

  private String text(int pieces) {
    var text = new StringBuilder();
    for (int i = 0; i < pieces; i++) {
      text.append(oneOf(PIECES));
    }
    return text.toString();
  }
}
