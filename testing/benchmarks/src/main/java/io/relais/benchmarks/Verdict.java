package io.relais.benchmarks;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// The result of comparing two brokers: whether they differ by more than the noise between rounds.
enum Verdict {
  BETTER,
  SAME,
  /// The brokers differ but the ranges of their measurements overlap, or there are too few rounds
  /// to estimate the noise.
  UNCLEAR,
  WORSE;

  private static final double SAME_RATIO_MAX = 1.1;
  private static final int ROUNDS_MIN = 3;

  /// Compares the measurements of two brokers. Both lists must be in round order.
  static Verdict of(List<Double> ours, List<Double> theirs, boolean moreIsBetter) {
    Optional<Spread> ratios = Spread.ofRatios(ours, theirs);
    if (ratios.isEmpty() || ours.size() < ROUNDS_MIN) {
      return UNCLEAR;
    }
    double ratio = ratios.get().median();
    if (Math.max(ratio, 1 / ratio) <= SAME_RATIO_MAX) {
      return SAME;
    }
    if (Collections.min(ours) > Collections.max(theirs)) {
      return moreIsBetter ? BETTER : WORSE;
    }
    if (Collections.max(ours) < Collections.min(theirs)) {
      return moreIsBetter ? WORSE : BETTER;
    }
    return UNCLEAR;
  }
}
