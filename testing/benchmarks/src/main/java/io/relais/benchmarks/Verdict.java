package io.relais.benchmarks;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Whether one broker differs from another by more than the noise of their rounds.
enum Verdict {
  BETTER,
  SAME,
  /// They differ, but the rounds overlap, or are too few to show the noise.
  UNCLEAR,
  WORSE;

  private static final double SAME_RATIO_MAX = 1.1;
  private static final int ROUNDS_MIN = 3;

  /// The values are in the order of the rounds.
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
