package io.relais.broker.control;

import io.relais.cluster.Store;
import java.util.concurrent.atomic.AtomicLong;

/// Creates IDs for documents, which sort by time. In a cluster, they end with the name of the node,
/// because two nodes may create documents in the same microsecond.
///
/// Owner: any thread.
public final class TimeIds {
  private final String format;
  private final String end;
  private final AtomicLong last = new AtomicLong();

  /// @param format for the time in microseconds. All IDs must have the same length
  public TimeIds(String format, Store store) {
    this(format, store.isShared() ? "-" + store.node() : "");
  }

  public TimeIds(String format, String suffix) {
    this.format = format;
    this.end = suffix;
  }

  public String next(long nowMillis) {
    return format.formatted(
            last.accumulateAndGet(
                nowMillis * 1_000, (previous, now) -> Math.max(previous + 1, now)))
        + end;
  }
}
