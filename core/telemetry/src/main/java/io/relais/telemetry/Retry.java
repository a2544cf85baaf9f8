package io.relais.telemetry;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// When to try again. The wait doubles with each failure, and a random part keeps nodes and sinks
/// from trying together.
///
/// Owner: one thread. Any thread may call [#problem].
public final class Retry {
  private static final long FIRST_MILLIS = 250;
  private static final long LONGEST_MILLIS = 30_000;

  private long waitMillis = FIRST_MILLIS;
  private long dueNanos = System.nanoTime();
  private volatile @Nullable String problem;

  public boolean isDue() {
    return System.nanoTime() - dueNanos >= 0;
  }

  /// Why the last attempt failed; null: it did not.
  public @Nullable String problem() {
    return problem;
  }

  public void onFailure(String why) {
    problem = why;
    dueNanos =
        System.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(
                ThreadLocalRandom.current().nextLong(waitMillis / 2, waitMillis));
    waitMillis = Math.min(LONGEST_MILLIS, 2 * waitMillis);
  }

  public void onSuccess() {
    problem = null;
    waitMillis = FIRST_MILLIS;
  }
}
