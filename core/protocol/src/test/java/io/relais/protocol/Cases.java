package io.relais.protocol;

import java.util.Random;

/// Runs a property test: the same check on many random cases. Each case has its own seed, which is
/// printed if the case fails. Pass `-Drelais.seed=<seed>` to start the next run with that case.
public final class Cases {
  /// A check that must pass for any source of randomness.
  @FunctionalInterface
  public interface Body {
    void check(Random random) throws Exception;
  }

  private static final String SEED = "relais.seed";

  private Cases() {}

  public static void run(int count, Body body) {
    long first = Long.getLong(SEED, 1);
    for (long seed = first; seed < first + count; seed++) {
      try {
        body.check(new Random(seed));
      } catch (Exception | AssertionError failure) {
        throw new AssertionError(
            "Case %d of %d failed; replay it with -D%s=%d: %s"
                .formatted(seed - first + 1, count, SEED, seed, failure.getMessage()),
            failure);
      }
    }
  }
}
