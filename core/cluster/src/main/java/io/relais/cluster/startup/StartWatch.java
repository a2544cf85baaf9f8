package io.relais.cluster.startup;

import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.startup.StartDiagnosis.Situation;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Watches a node while it starts, because startup can wait for other nodes indefinitely.
/// Interrupts the starting thread if [StartDiagnosis] finds that the start cannot succeed.
///
/// Owner: any thread, guarded by this object's lock. A virtual thread runs the checks until [#end]
/// is called.
public final class StartWatch {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
  // long enough for the starting thread to clean up before it is interrupted again
  private static final Duration INTERRUPT_INTERVAL = Duration.ofSeconds(5);

  private final StartDiagnosis diagnosis;
  private final Supplier<Situation> situation;
  private final Thread starter = Thread.currentThread();
  private final Interval interrupts;
  private boolean ended;
  private @Nullable IOException refusal;

  /// Watches the current thread.
  public StartWatch(ClusterSettings settings, Supplier<Situation> situation, Clock clock) {
    this.interrupts = new Interval(clock, INTERRUPT_INTERVAL);
    this.diagnosis = new StartDiagnosis(settings, clock);
    this.situation = situation;
    Threads.light()
        .name("relais-start-watch")
        .start(
            () -> {
              while (poll()) {
                LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
              }
            });
  }

  /// Stops watching.
  ///
  /// @return the reason why the start was interrupted, or null
  public synchronized @Nullable IOException end() {
    ended = true;
    return refusal;
  }

  private synchronized boolean poll() {
    if (ended) {
      return false;
    }
    if (refusal == null) {
      refusal = diagnosis.examine(situation.get());
    }
    if (refusal != null) {
      interrupt();
    }
    return true;
  }

  /// Interrupts the starting thread repeatedly, because a library can swallow an interrupt, as
  /// RocksDB does while it loads.
  private void interrupt() {
    if (interrupts.tryStart()) {
      starter.interrupt();
    }
  }
}
