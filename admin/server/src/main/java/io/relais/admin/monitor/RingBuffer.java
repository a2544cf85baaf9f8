package io.relais.admin.monitor;

/// The newest values of several series, which are sampled at the same times.
///
/// Owner: the caller. Limits: at most `capacity` values per series.
final class RingBuffer {
  private final int stepSeconds;
  private final long[] times;
  private final double[][] values; // indexed by series
  private long next;

  RingBuffer(int series, int capacity, int stepSeconds) {
    this.stepSeconds = stepSeconds;
    this.times = new long[capacity];
    this.values = new double[series][capacity];
  }

  int stepSeconds() {
    return stepSeconds;
  }

  void add(long timeMillis, double[] row) {
    int at = (int) (next++ % times.length);
    times[at] = timeMillis;
    for (int i = 0; i < values.length; i++) {
      values[i][at] = row[i];
    }
  }

  /// Receives the values of a series, oldest first.
  public interface Visitor {
    void visit(long timeMillis, double value);
  }

  void forEach(int series, long fromMillis, long toMillis, Visitor visitor) {
    for (long i = Math.max(0, next - times.length); i < next; i++) {
      int at = (int) (i % times.length);
      if (times[at] >= fromMillis && times[at] <= toMillis) {
        visitor.visit(times[at], values[series][at]);
      }
    }
  }
}
