package io.relais.runtime.delivery;

import java.time.Duration;

/// The largest number of items per attempt. It shrinks after a timeout, and then grows until an
/// attempt takes half as long as that timeout.
///
/// Senders do not know every server's timeouts, so any slow failure counts as one. A quick failure
/// does not, because smaller batches would make a rate limit worse.
///
/// Owner: the owner of the [DeliveryMachine].
final class BatchLimit {
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);
  private static final int SHRINK_FACTOR = 4;
  private static final long UNLIMITED = Integer.MAX_VALUE;

  /// After this many full batches, the limit doubles with each one, because the time of an attempt
  /// may not depend on its size.
  private static final int BATCHES_UNTIL_DOUBLING = 64;

  private long items = UNLIMITED;
  private long timeoutNanos;
  private long lastAnswered; // the size of the last attempt if it got a response, or else 0
  private int fullBatches;

  long items() {
    return items;
  }

  void onNoAnswer(long sent, Duration took) {
    if (took.compareTo(TIMEOUT_MIN) < 0) {
      return;
    }
    // One failure does not count against a size that has just worked.
    if (sent > lastAnswered) {
      timeoutNanos = took.toNanos();
      items = Math.clamp(sent / SHRINK_FACTOR, 1, items);
      fullBatches = 0;
    }
    lastAnswered = 0;
  }

  void onAnswer(long sent, Duration took) {
    lastAnswered = sent;
    if (took.toNanos() > timeoutNanos) {
      items = UNLIMITED; // the failure was not a timeout
      return;
    }
    double fitting = sent * (timeoutNanos / 2.0) / Math.max(1, took.toNanos());
    if (sent >= items && ++fullBatches >= BATCHES_UNTIL_DOUBLING) {
      fitting = Math.max(fitting, 2.0 * items);
    }
    items = Math.clamp((long) fitting, items, UNLIMITED);
  }
}
