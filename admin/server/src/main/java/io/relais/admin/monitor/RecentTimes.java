package io.relais.admin.monitor;

import io.relais.cluster.state.TimeCounts;
import java.util.List;
import java.util.function.DoubleSupplier;

/// Supplies the 99th percentile of the durations recorded in the last few seconds, in milliseconds,
/// or 0 if none were recorded.
///
/// Owner: the thread that calls it once per second. Limits: keeps the histogram snapshots of the
/// last [#SECONDS] calls.
final class RecentTimes implements DoubleSupplier {
  private static final int SECONDS = 10;
  private static final int PERCENT = 99;

  private final List<TimeCounts> sources;
  private final long[][] snapshots = new long[SECONDS][TimeCounts.COUNTS];
  private int next; // index of the oldest snapshot

  RecentTimes(List<TimeCounts> sources) {
    this.sources = List.copyOf(sources);
  }

  @Override
  public double getAsDouble() {
    long[] now = new long[TimeCounts.COUNTS];
    sources.forEach(source -> source.addTo(now));
    long[] recent = now.clone();
    for (int i = 0; i < recent.length; i++) {
      recent[i] -= snapshots[next][i];
    }
    snapshots[next] = now;
    next = (next + 1) % SECONDS;
    return TimeCounts.millis(recent, PERCENT);
  }
}
