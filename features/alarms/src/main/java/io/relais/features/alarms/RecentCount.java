package io.relais.features.alarms;

/// A sliding window of a counter's most recent values, one per second.
///
/// Owner: the `relais-alarms` thread.
final class RecentCount {
  private final long[] values;
  private long seen;
  private long quietSeconds;

  RecentCount(int seconds) {
    values = new long[seconds + 1];
  }

  void add(long total) {
    quietSeconds = total == newest() ? quietSeconds + 1 : 0;
    values[(int) (seen++ % values.length)] = total;
  }

  /// How much the counter has grown since the oldest value.
  long growth() {
    return newest() - values[(int) (Math.max(0, seen - values.length) % values.length)];
  }

  long quietSeconds() {
    return quietSeconds;
  }

  private long newest() {
    return values[Math.floorMod(seen - 1, values.length)];
  }
}
