package io.relais.plugins.raft;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/// A signal for waking a Ratis thread, which stays set until the thread waits. Ratis's own signal
/// is lost if the thread has checked for work but is not waiting yet. An entry is then delayed
/// until the next entry, or for up to half a second.
///
/// Owner: one thread waits, and any thread signals.
final class KeptSignal extends AwaitForSignal {
  private final Semaphore signals = new Semaphore(0);

  private final long waitNanosMin;

  /// @param waitMin timed waits with a shorter timeout are extended to this one. Ratis uses short
  ///   timeouts only to recover from lost signals, and this class loses none
  KeptSignal(Duration waitMin) {
    super("relais");
    waitNanosMin = waitMin.toNanos();
  }

  @Override
  public void signal() {
    if (signals.availablePermits() == 0) {
      signals.release();
    }
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    return signals.tryAcquire(Math.max(waitNanosMin, unit.toNanos(time)), TimeUnit.NANOSECONDS);
  }
}
