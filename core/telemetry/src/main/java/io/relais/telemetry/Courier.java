package io.relais.telemetry;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides which messages of a backlog a sink or webhook sends next, and which it gives up.
///
/// A refusal is final only if the other side takes a message of the same batch, or a later one.
/// While it refuses everything, the courier repeats the first few messages, and tries each later
/// one once.
///
/// Owner: the thread that sends. Any thread may call [#problem] and [#isHeld].
public final class Courier {
  /// A single bad message usually has a good one behind it within this time, and is no outage.
  public static final Duration REFUSAL_PATIENCE = Duration.ofSeconds(3);

  private static final int REPEATED_MESSAGES = 8;
  private static final long LOOKS_AHEAD_EACH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Messages with consecutive numbers.
  public interface Backlog {
    long first();

    /// The number after the last message.
    long end();

    /// Sends one batch from the beginning of a range, and removes nothing.
    ///
    /// @throws IOException if another attempt may succeed
    Sent send(long from, long below) throws IOException, InterruptedException;

    void skipFirst(String why) throws InterruptedException;
  }

  /// The answer to a batch.
  ///
  /// @param next the number after its last message
  /// @param isTaken whether the other side has taken any of it
  /// @param refusal why it has refused the first of the others; null: it has refused none
  /// @param settle counts the batch, and removes all messages before `next`
  public record Sent(long next, boolean isTaken, @Nullable String refusal, Runnable settle) {
    @Nullable String refusalOfAll() {
      return isTaken ? null : refusal;
    }
  }

  private final Backlog backlog;
  private final Retry retry;
  private final Failures failures;
  private long refusedBelow;
  private @Nullable Sent proof; // a batch from `refusedBelow` that was taken
  private boolean isRefused;
  private long failedNanos;
  private long skipWidth = 1;
  private long aheadWidth = Integer.MAX_VALUE;
  private boolean hasSkipped; // and has not tried the next message yet

  private long failedBelow; // a skip applies only to what was waiting at the last failure
  private volatile long outageNanos;

  public Courier(Backlog backlog, Retry retry, Failures failures) {
    this.backlog = backlog;
    this.retry = retry;
    this.failures = failures;
  }

  public boolean isDue() {
    return retry.isDue()
        || hasSkipped
        || isSkipping()
        || (isRefused
            && refusedBelow < backlog.end()
            && System.nanoTime() - failedNanos > LOOKS_AHEAD_EACH_NANOS);
  }

  /// Takes one step. The backlog must not be empty.
  ///
  /// @return why its first message still waits; null: it does not
  public @Nullable String step() throws InterruptedException {
    if (isSkipping()) {
      hasSkipped = skip();
      if (!hasSkipped || proof != null || backlog.first() >= failedBelow) {
        onProgress();
      }
      return null;
    }
    hasSkipped = false;
    String why;
    try {
      why = send();
      if (!isHeld()) {
        outageNanos = System.nanoTime() + REFUSAL_PATIENCE.toNanos();
      }
      isRefused = why != null;
    } catch (IOException e) {
      why = String.valueOf(e.getMessage());
      outageNanos = System.nanoTime();
      isRefused = false;
    }
    if (why == null) {
      onProgress();
    } else {
      if (failedBelow == 0) {
        failures.cancelSkip(); // it was meant for an earlier outage
      }
      failedNanos = System.nanoTime();
      failedBelow = backlog.end();
      failures.setWaiting(true);
      retry.onFailure(why);
    }
    return why;
  }

  /// Call it also after removing messages that the courier has not settled.
  public void onProgress() {
    if (proof != null && backlog.first() >= refusedBelow) {
      if (backlog.first() < proof.next) {
        proof.settle.run();
      }
      proof = null;
    }
    if (failedBelow > 0 && backlog.first() >= failedBelow) {
      failures.cancelSkip();
      failedBelow = 0;
    }
    isRefused = false;
    retry.onSuccess();
  }

  /// @return why everything is refused; null: it is not
  private @Nullable String send() throws IOException, InterruptedException {
    long first = backlog.first();
    boolean isAgain = first < refusedBelow;
    if (proof != null) {
      if (isAgain) { // once more, because the other side may have been mended just before the proof
        backlog.send(first, refusedBelow).settle.run();
      }
      return null;
    }
    Sent head =
        backlog.send(
            first, isAgain ? Math.min(refusedBelow, first + REPEATED_MESSAGES) : backlog.end());
    if (head.refusalOfAll() == null) {
      head.settle.run();
      refusedBelow = 0;
      return null;
    }
    if (!isAgain) {
      refusedBelow = head.next;
    } else if (refusedBelow < backlog.end()) {
      long width = aheadWidth;
      aheadWidth = 1; // if this fails, because one message can make a batch of good ones fail
      Sent later = backlog.send(refusedBelow, Math.min(backlog.end(), refusedBelow + width));
      aheadWidth = Math.min(Integer.MAX_VALUE, 2 * width);
      if (later.isTaken) {
        proof = later;
        return null;
      }
      refusedBelow = later.next;
    }
    return head.refusal;
  }

  private boolean isSkipping() {
    return backlog.first() < failedBelow && failures.wantsSkip();
  }

  /// The message that makes a batch fail need not be its first. So this sends growing batches, and
  /// gives up only a message that fails alone.
  ///
  /// @return false if it has delivered something
  private boolean skip() throws InterruptedException {
    long first = backlog.first();
    long below = Math.min(first + skipWidth, proof == null ? backlog.end() : refusedBelow);
    if (below <= first) {
      return false;
    }
    String why;
    try {
      Sent sent = backlog.send(first, below);
      why = sent.refusalOfAll();
      if (why == null) {
        sent.settle.run();
        skipWidth = Math.max(1, 2 * (sent.next - first));
        return false;
      }
    } catch (IOException e) {
      why = String.valueOf(e.getMessage());
    }
    if (below == first + 1 && failures.takeSkip()) {
      backlog.skipFirst(why);
    }
    skipWidth = 1;
    return true;
  }

  /// Whether the last step has failed because everything was refused.
  public boolean isRefused() {
    return isRefused;
  }

  /// Whether the last step has failed.
  public boolean isHeld() {
    return retry.problem() != null;
  }

  /// The reason of an outage; null: there is none.
  public @Nullable String problem() {
    String why = retry.problem();
    return System.nanoTime() - outageNanos >= 0 ? why : null;
  }
}
