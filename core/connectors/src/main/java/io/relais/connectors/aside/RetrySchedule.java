package io.relais.connectors.aside;

import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.storage.SetAsideList;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Decides which set-aside messages to retry next, and when.
///
/// An operator's request tries each of its messages once. Automatic retries send only a small
/// sample after each pause, because finding the refused messages of a long list takes two requests
/// per message. If the server accepts a part of a sample, a pass tries the whole list in order.
///
/// Owner: one thread.
final class RetrySchedule {
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
  private static final int SAMPLE_ITEMS = 8;

  /// The size of the attempts that follow a refusal. It is so small that a `Bisector` never gives
  /// up its search, and so finds the valid points that it has refused with a larger batch.
  private static final int SEARCH_ITEMS = 32;

  enum Purpose {
    REQUESTED,
    SAMPLE,
    PASS
  }

  /// Tries the first messages in a range of IDs.
  ///
  /// @param items the maximum number of points or events
  record Step(Purpose purpose, long from, long below, int items) {}

  private final Clock clock;
  private final RandomGenerator random;
  private final boolean isAutomatic;
  private final int itemsMax;
  private int items = SEARCH_ITEMS;
  private int pauses;
  private long dueNanos;
  private long request;
  private boolean isInPass;
  private long passFrom; // where the current pass continues, or an interrupted one resumes
  private long passBelow; // excludes later messages, which can arrive faster than a pass runs
  private long sampleFrom;
  private boolean isSampleRandom;

  RetrySchedule(Clock clock, RandomGenerator random, boolean isAutomatic, int itemsMax) {
    this.clock = clock;
    this.random = random;
    this.isAutomatic = isAutomatic;
    this.itemsMax = itemsMax;
    dueNanos = clock.nanos();
  }

  /// @return null if nothing is due
  @Nullable Step next(SetAsideList list) {
    if (list.messages() == 0) {
      endPass();
      pauses = 0;
      pause(Duration.ZERO);
      return null;
    }
    if (list.isRetrying() && list.request().number() != request) {
      request = list.request().number();
      pauses = 0;
      dueNanos = clock.nanos();
    }
    if (clock.nanos() - dueNanos < 0) {
      return null;
    }
    int size = Math.min(items, itemsMax);
    if (list.isRetrying()) {
      return new Step(Purpose.REQUESTED, list.request().from(), list.request().below(), size);
    }
    if (isInPass) {
      return new Step(Purpose.PASS, passFrom, passBelow, size);
    }
    return isAutomatic
        ? new Step(Purpose.SAMPLE, sampleStart(list), list.next(), Math.min(size, SAMPLE_ITEMS))
        : null;
  }

  /// Random samples soon find a large repaired part of a long list. The samples between them walk
  /// through the list, so that each message gets its turn.
  private long sampleStart(SetAsideList list) {
    isSampleRandom &= list.messages() > Math.min(items, SAMPLE_ITEMS);
    if (isSampleRandom) {
      return random.nextLong(list.first(), list.next());
    }
    return sampleFrom < list.next() ? sampleFrom : list.first();
  }

  /// Reports that the range of a step has no more messages.
  void onEnd(Step step) {
    if (step.purpose() == Purpose.PASS) {
      endPass();
      pause(Duration.ZERO);
    } else if (step.purpose() == Purpose.SAMPLE) {
      advance(step, 0);
    }
  }

  /// @param triedBelow the ID after the last message that was sent
  void onAnswer(Step step, long triedBelow, boolean hasAccepted, boolean hasRefused) {
    items = (int) Math.min(2L * items, hasRefused ? SEARCH_ITEMS : itemsMax);
    advance(step, triedBelow);
    if (hasAccepted || step.purpose() == Purpose.REQUESTED) {
      pauses = 0;
    }
    if (step.purpose() == Purpose.SAMPLE) {
      isInPass = hasAccepted;
      passBelow = step.below();
      if (!hasAccepted) {
        pause(Duration.ZERO);
      }
    }
  }

  /// Reports that several messages have failed together. One of them may be the cause, or the line
  /// may be slow, so the next attempt is smaller.
  void onFailure(int messages) {
    items = Math.max(1, messages / 4);
    pause(Duration.ZERO);
  }

  /// Reports that a single message has failed. It is passed over, because it may always fail. The
  /// server may also be down, so a pass waits for the next accepted sample.
  void onFailureOfOne(Step step, long triedBelow) {
    advance(step, triedBelow);
    isInPass = false;
    onFailure(1);
  }

  /// Delays the next attempt, which then has the same messages.
  void pause(Duration atLeast) {
    dueNanos =
        clock.nanos() + Math.max(BACKOFF.pause(++pauses, random).toNanos(), atLeast.toNanos());
  }

  private void advance(Step step, long triedBelow) {
    if (step.purpose() == Purpose.PASS) {
      passFrom = triedBelow;
    } else if (step.purpose() == Purpose.SAMPLE) {
      sampleFrom = isSampleRandom ? sampleFrom : triedBelow;
      isSampleRandom = !isSampleRandom;
    }
  }

  private void endPass() {
    isInPass = false;
    passFrom = 0;
  }
}
