package io.relais.broker.control;

import io.relais.cluster.Store;
import java.util.concurrent.atomic.AtomicLong;

/// Creates document IDs that sort by time. In a cluster, each ID ends with the node name, because
/// two nodes may create documents in the same microsecond.
///
/// Owner: any thread.
public final class TimeIds {
  private final String format;
  private final String suffix;
  private final AtomicLong last = new AtomicLong();

  /// @param format the format string for the time in microseconds. It must give all IDs the same
  ///   length
  public TimeIds(String format, Store store) {
    this(format, store.isShared() ? "-" + store.node() : "");
  }

  public TimeIds(String format, String suffix) {
    this.format = format;
    this.suffix = suffix;
  }

  public String next(long nowMillis) {
    return format.formatted(
            last.accumulateAndGet(
                nowMillis * 1_000, (previous, now) -> Math.max(previous + 1, now)))
        + suffix;
  }
}
