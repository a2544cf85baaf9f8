package io.relais.cli.bench;

import java.time.Instant;
import java.util.function.LongSupplier;

/// A clock in nanoseconds since 1970 that advances with the monotonic clock. Due times from this
/// clock are also valid in another process, or on a machine with a synchronized clock.
final class WallNanos implements LongSupplier {
  private final long offset;

  WallNanos() {
    Instant now = Instant.now();
    offset = now.getEpochSecond() * 1_000_000_000 + now.getNano() - System.nanoTime();
  }

  @Override
  public long getAsLong() {
    return System.nanoTime() + offset;
  }
}
