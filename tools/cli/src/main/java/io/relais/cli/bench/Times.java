package io.relais.cli.bench;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;
import org.jspecify.annotations.Nullable;

/// A histogram of durations of up to one hour, with three significant digits.
///
/// Owner: the loop calls [#record], and the main thread calls the other methods.
final class Times {
  private static final long MAX_NANOS = 3_600_000_000_000L;
  private static final int DIGITS = 3;

  private final SingleWriterRecorder recorder = new SingleWriterRecorder(MAX_NANOS, DIGITS);
  private @Nullable Histogram interval;

  void record(long nanos) {
    recorder.recordValue(Math.clamp(nanos, 0, MAX_NANOS));
  }

  /// Moves the values recorded since the last call into `total`.
  void drainTo(Histogram total) {
    interval = recorder.getIntervalHistogram(interval);
    total.add(interval);
  }

  static Histogram empty() {
    return new Histogram(MAX_NANOS, DIGITS);
  }
}
