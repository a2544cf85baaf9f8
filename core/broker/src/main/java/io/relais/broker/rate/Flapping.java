package io.relais.broker.rate;

import io.relais.broker.settings.FlappingConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// Detects clients that connect too often, for example two devices with the same client ID that
/// keep disconnecting each other. If detection is enabled, each connection costs one task on a
/// loop.
///
/// Owner: any thread. The connections of a client ID are counted on one loop, which is chosen by
/// the hash of the ID.
public final class Flapping {
  private static final int IDS_MAX = 100_000;

  /// The current limits, and the connection history that each loop keeps.
  private record Watching(FlappingConfiguration limits, List<FlappingWatch> watches) {}

  private final List<? extends Executor> loops;
  private final LongSupplier clock;
  private volatile Watching watching; // read once for each connection
  private volatile BiConsumer<String, Duration> banCallback = (unused, unused2) -> {};

  /// @param clock returns the time on the store's clock, in milliseconds
  public Flapping(
      FlappingConfiguration limits, List<? extends Executor> loops, LongSupplier clock) {
    this.loops = loops;
    this.clock = clock;
    this.watching = watch(limits);
  }

  private Watching watch(FlappingConfiguration limits) {
    return new Watching(
        limits,
        loops.stream().map(loop -> new FlappingWatch(limits, IDS_MAX / loops.size())).toList());
  }

  /// Changes the limits. If they differ from the current limits, counting starts again.
  public void change(FlappingConfiguration limits) {
    if (!limits.equals(watching.limits)) {
      watching = watch(limits);
    }
  }

  /// Sets the callback that receives the ID of a client that connects too often, and the duration
  /// of its ban. The callback runs on a loop, so it must not block.
  public void onFound(BiConsumer<String, Duration> ban) {
    banCallback = ban;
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
                banCallback.accept(clientId, current.limits.ban());
              }
            });
  }

  /// Returns how many client IDs were forgotten early, because the limit on the number of tracked
  /// IDs was reached.
  public long forgotten() {
    return watching.watches.stream().mapToLong(loopWatch -> loopWatch.forgotten.get()).sum();
  }
}
