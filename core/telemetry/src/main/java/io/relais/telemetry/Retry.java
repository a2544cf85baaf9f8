package io.relais.telemetry;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// When to try again. The wait doubles with each failure, and a random part keeps nodes and sinks
/// from trying together.
///
/// Owner: one thread. Any thread may call [#problem].
public final class Retry {
  private final long firstMillis;
  private final long longestMillis;
  private long waitMillis;
  private long dueNanos = System.nanoTime();
  private volatile @Nullable String problem;

  public Retry() {
    this(Duration.ofMillis(250), Duration.ofSeconds(30));
  }

  public Retry(Duration first, Duration longest) {
    firstMillis = first.toMillis();
    longestMillis = longest.toMillis();
    waitMillis = firstMillis;
  }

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
    waitMillis = Math.min(longestMillis, 2 * waitMillis);
  }

  public void onSuccess() {
    problem = null;
    waitMillis = firstMillis;
    dueNanos = System.nanoTime();
  }
}
