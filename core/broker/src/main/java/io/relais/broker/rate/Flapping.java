package io.relais.broker.rate;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// Finds clients that connect too often, for example two devices with the same client ID that keep
/// disconnecting each other. If this is on, each connection costs one task.
///
/// Owner: any thread. A loop, chosen by the hash of the client ID, counts its connections.
public final class Flapping {
  private static final int IDS_MAX = 100_000;

  /// The limits, and the counts of each loop.
  private record Watching(FlappingLimits limits, List<FlappingWatch> watches) {}

  private final List<? extends Executor> loops;
  private final LongSupplier clock;
  private volatile Watching watching; // read once for each connection
  private volatile BiConsumer<String, Duration> found = (unused, unused2) -> {};

  /// @param clock log time in milliseconds
  public Flapping(FlappingLimits limits, List<? extends Executor> loops, LongSupplier clock) {
    this.loops = loops;
    this.clock = clock;
    this.watching = watch(limits);
  }

  private Watching watch(FlappingLimits limits) {
    return new Watching(
        limits,
        loops.stream().map(loop -> new FlappingWatch(limits, IDS_MAX / loops.size())).toList());
  }

  /// Changes the limits. If they are different, counting starts again.
  public void change(FlappingLimits limits) {
    if (!limits.equals(watching.limits)) {
      watching = watch(limits);
    }
  }

  /// Sets who is told about clients that connect too often, with the duration of their ban. It runs
  /// on a loop, so it must not wait.
  public void onFound(BiConsumer<String, Duration> ban) {
    found = ban;
  }

  /// Call this on any loop after a client has connected.
  public void onConnected(String clientId) {
    Watching current = watching;
    if (current.limits.attempts() == 0) {
      return;
    }
    int index = Math.floorMod(clientId.hashCode(), loops.size());
    loops
        .get(index)
        .execute(
            () -> {
              if (current.watches.get(index).onConnected(clientId, clock.getAsLong())) {
                found.accept(clientId, current.limits.ban());
              }
            });
  }

  /// How many client IDs had no room.
  public long forgotten() {
    return watching.watches.stream().mapToLong(loopWatch -> loopWatch.forgotten.get()).sum();
  }
}
