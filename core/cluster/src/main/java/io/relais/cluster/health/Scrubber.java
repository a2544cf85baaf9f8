package io.relais.cluster.health;

import io.relais.runtime.Clock;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all files of the tables periodically, to find damage before a client needs the data, and
/// while other nodes or a recent backup still have an intact copy. The scrubber stops at the first
/// corrupt file, but retries after a read error.
///
/// Owner: its thread. Limits: [#BYTES_PER_SECOND] on average, in bursts of one file.
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  static final long BYTES_PER_SECOND = 16 << 20;
  private static final Duration FIRST_PASS = Duration.ofSeconds(10);
  private static final Duration AFTER_READ_ERROR = Duration.ofSeconds(30);
  private static final Duration PAUSE_MIN = Duration.ofMinutes(10);
  private static final Duration PAUSE_MAX = Duration.ofDays(1);

  /// After reading all table files, the scrubber pauses this many times as long as the reading
  /// took.
  private static final int PAUSE_FACTOR = 100;

  private final Tables tables;
  private final StoreHealth health;
  private final Clock clock;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread =
      Thread.ofPlatform()
          .daemon()
          .name("relais-scrub")
          .unstarted(() -> run(this::waitUnlessClosed));

  public Scrubber(Tables tables, StoreHealth health, Clock clock) {
    this.tables = tables;
    this.health = health;
    this.clock = clock;
  }

  public void start() {
    thread.start();
  }

  /// @param wait waits for the given duration, and returns false if the scrubber must stop
  public void run(Predicate<Duration> wait) {
    Duration pause = FIRST_PASS;
    while (wait.test(pause) && !health.isCorrupt()) {
      long startNanos = clock.nanos();
      scrub(wait);
      long nanos = (clock.nanos() - startNanos) * PAUSE_FACTOR;
      pause = Duration.ofNanos(Math.clamp(nanos, PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos()));
      if (health.damage() != null && !health.isCorrupt()) {
        pause = AFTER_READ_ERROR;
      }
    }
  }

  private void scrub(Predicate<Duration> wait) {
    try {
      tables.scrub(bytes -> wait.test(Duration.ofSeconds(bytes).dividedBy(BYTES_PER_SECOND)));
      if (closed.getCount() > 0) {
        health.onCleanScrub(clock.millis());
      }
    } catch (StoreException e) {
      if (e.isDamage()) {
        health.onDamage(e);
      } else {
        LOG.warn("The store could not be scrubbed: {}", e.getMessage());
      }
    }
  }

  private boolean waitUnlessClosed(Duration time) {
    try {
      return !closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Waits until the current file has been read, because the tables must not be closed while the
  /// scrubber uses it.
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
