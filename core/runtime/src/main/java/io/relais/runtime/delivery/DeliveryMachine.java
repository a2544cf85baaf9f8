package io.relais.runtime.delivery;

import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.delivery.Action.Purpose;
import io.relais.runtime.delivery.Action.Send;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A state machine that decides which items to send to a server next, when to send them, and which
/// items to give up on. It knows the items only by their sequence numbers, starting at 0. The
/// sender calls [#next] to get an action, does the I/O, and reports back through [#onSent] and
/// [#onAnswer]. The sender may have several attempts in flight.
///
/// A refusal can mean a bad item or a misconfigured server. So a refused item is given up only if
/// the server accepts another item of the same attempt, or a later item. While the server refuses
/// everything, the first few items are retried, and each later item is tried once. After a failure
/// that is not a refusal, such as a timeout, all items wait. After a timeout, the next attempts are
/// smaller; see [#onTimed].
///
/// Owner: one thread, or callers that hold the same lock. Any thread may call [#outage].
public final class DeliveryMachine {
  /// How long a server may refuse items before this counts as an outage. If only one item is bad,
  /// the server usually accepts another item within this time.
  private static final Duration REFUSAL_GRACE = Duration.ofSeconds(3);

  private static final int REPEATED_ITEMS = 8;
  private static final long WIDTH_MAX = Integer.MAX_VALUE;

  public enum State {
    /// Items are sent in order, as fast as the sender can send them.
    FLOWING,
    /// The server has failed. Nothing is sent until the pause is over.
    PAUSED,
    /// The server has refused the first items. They are retried after a pause.
    REFUSED,
    /// The server has refused the oldest items a second time. To find out whether it accepts
    /// anything, later items are sent until one of them gets a response.
    PROBING
  }

  private final Clock clock;
  private final Function<Answer.Failure, Backoff> backoffs;
  private final Duration probePause;
  private final RandomGenerator random;
  private final Ranges unsent = new Ranges();
  private final TreeSet<Long> inFlight = new TreeSet<>(); // the first item of each attempt
  private final BatchLimit batchLimit = new BatchLimit();
  private State state = State.FLOWING;
  private long end;
  // the sequence number after the last refused item; reset when delivery resumes
  private long refusedBelow;
  private long overtakenBelow;
  private long postponedBelow;
  private long skippableBelow;
  // The number of items per attempt while testing whether the server accepts later items (PROBE),
  // or searching for a failing item (ISOLATE). It restarts at 1 and then doubles, because one bad
  // item can make a whole attempt fail.
  private long width = WIDTH_MAX;
  private int failures;
  private long retryNanos;
  private long probeNanos;
  private volatile long outageNanos;
  private volatile @Nullable String problem;

  /// @param probePause the longest pause after a refusal while there are items that were never
  ///   sent, because the server may accept those items
  public DeliveryMachine(
      Clock clock, Backoff backoff, Duration probePause, RandomGenerator random) {
    this(clock, unused -> backoff, probePause, random);
  }

  /// Creates a machine whose backoff depends on the failure. Use it for a server that penalizes
  /// some failures, for example with a ban after wrong passwords.
  public DeliveryMachine(
      Clock clock,
      Function<Answer.Failure, Backoff> backoffs,
      Duration probePause,
      RandomGenerator random) {
    this.clock = clock;
    this.backoffs = backoffs;
    this.probePause = probePause;
    this.random = random;
  }

  // ---- actions

  /// Returns the next action. This changes no state, so a sender without free capacity can ignore
  /// the result.
  public Action next() {
    long head = unsent.ceiling(0);
    if (head == Ranges.NONE) {
      return Action.IDLE;
    }
    return switch (state) {
      case FLOWING -> unlessOvertaking(inOrder(head));
      case PAUSED, REFUSED -> afterPause(head);
      case PROBING -> hasUntried() ? unlessOvertaking(probe()) : afterPause(head);
    };
  }

  /// Use this instead of [#next] while an operator wants to skip an item. The item that makes a
  /// batch fail is not necessarily the first in the batch, so this method sends growing batches
  /// until an item fails on its own.
  public Action nextToSkip() {
    return canSkip() && inFlight.isEmpty() ? send(first(), width, Purpose.ISOLATE) : next();
  }

  private Send inOrder(long head) {
    if (head < overtakenBelow) {
      return send(head, WIDTH_MAX, Purpose.LAST_TRY);
    }
    if (head < refusedBelow) {
      return send(head, Math.min(REPEATED_ITEMS, refusedBelow - head), Purpose.REPEAT);
    }
    return send(head, WIDTH_MAX, Purpose.NORMAL);
  }

  private Send probe() {
    return send(unsent.ceiling(refusedBelow), width, Purpose.PROBE);
  }

  private Send send(long from, long items, Purpose purpose) {
    return new Send(from, unsent.endOf(from), purpose).limit(Math.min(items, batchLimit.items()));
  }

  /// Holds back later items while an item is being retried after a temporary failure. Otherwise,
  /// each retry would let more items overtake that item.
  private Action unlessOvertaking(Send send) {
    boolean overtakes = send.from() >= postponedBelow && inFlight.lower(postponedBelow) != null;
    return overtakes ? Action.IDLE : send;
  }

  private Action afterPause(long head) {
    if (!inFlight.isEmpty()) {
      return Action.IDLE;
    }
    long now = clock.nanos();
    long left = retryNanos - now;
    if (state == State.REFUSED && hasUntried()) {
      left = Math.min(left, probeNanos - now);
    }
    return left > 0 ? new Action.Wait(Duration.ofNanos(left)) : inOrder(head);
  }

  private boolean hasUntried() {
    return unsent.ceiling(refusedBelow) != Ranges.NONE;
  }

  // ---- events

  /// Adds a range of items to send. Items at or below the highest sequence number queued so far are
  /// ignored.
  public void onQueued(long from, long below) {
    unsent.add(Math.max(from, end), below);
    end = Math.max(end, below);
  }

  /// Reports that the sender has dropped the items below a sequence number, for example because
  /// they expired. The sender counts these drops itself. If the range includes part of an attempt
  /// in flight, it must include the whole attempt, and the sender must not call [#onAnswer] for
  /// that attempt.
  public void onRemoved(long below) {
    onRemoved(0, below);
  }

  /// Like [#onRemoved(long)], but for any range of items.
  public void onRemoved(long from, long below) {
    unsent.remove(from, below);
    inFlight.subSet(from, below).clear();
    if (first() == end) {
      resume();
    }
  }

  /// Reports that an attempt has started.
  ///
  /// @param send the last action, possibly limited to its first items
  public void onSent(Send send) {
    unsent.remove(send.from(), send.below());
    inFlight.add(send.from());
    state =
        switch (send.purpose()) {
          case NORMAL, LAST_TRY, ISOLATE -> State.FLOWING;
          case REPEAT -> State.REFUSED;
          case PROBE -> State.PROBING;
        };
  }

  public Verdict onAnswer(Send send, Answer answer) {
    if (!inFlight.remove(send.from())) {
      throw new IllegalArgumentException("It is not in flight: " + send);
    }
    if (send.purpose() != Purpose.REPEAT) {
      width = Math.min(WIDTH_MAX, 2 * width);
    }
    return switch (answer) {
      case Answer.Taken unused -> {
        overtakenBelow = Math.max(overtakenBelow, send.from());
        yield settle();
      }
      case Answer.TakenInPart unused -> {
        overtakenBelow = Math.max(overtakenBelow, send.from());
        yield settle();
      }
      case Answer.Failure unused when send.purpose() == Purpose.ISOLATE -> isolate(send);
      case Answer.Refused unused when send.purpose() == Purpose.LAST_TRY -> settle();
      case Answer.Refused refused -> hold(send, refused);
      case Answer.NotNow notNow -> postpone(send, notNow, notNow.retryAfter());
      case Answer.Unauthorized failure -> postpone(send, failure, Duration.ZERO);
      case Answer.NoAnswer failure -> postpone(send, failure, Duration.ZERO);
    };
  }

  /// Reports how long an attempt took, so that the next ones fit into the server's timeout. A
  /// sender whose attempts are always small need not call this.
  public void onTimed(Send send, Answer answer, Duration took) {
    long items = send.below() - send.from();
    if (answer instanceof Answer.NoAnswer) {
      batchLimit.onNoAnswer(items, took);
    } else if (!(answer instanceof Answer.Failure)) {
      batchLimit.onAnswer(items, took);
    }
  }

  /// Forgets the failures, and ends the pause.
  public void resume() {
    state = State.FLOWING;
    refusedBelow = 0;
    failures = 0;
    problem = null;
  }

  private Verdict settle() {
    // If paused, another concurrent attempt has failed, so the pause must continue.
    if (state != State.PAUSED) {
      resume();
    }
    return Verdict.SETTLE;
  }

  private Verdict isolate(Send send) {
    width = 1;
    if (send.below() - send.from() > 1) {
      unsent.add(send.from(), send.below());
      return Verdict.KEEP;
    }
    if (!canSkip()) {
      resume();
    }
    return Verdict.SKIP;
  }

  private Verdict hold(Send send, Answer.Refused answer) {
    if (state == State.PAUSED) {
      return keep(send);
    }
    long now = clock.nanos();
    if (problem == null) {
      outageNanos = now + REFUSAL_GRACE.toNanos();
    }
    if (problem == null || send.purpose() != Purpose.PROBE) {
      retryNanos = now + countFailure(answer);
    }
    probeNanos = now + probePause.toNanos();
    refusedBelow = Math.max(refusedBelow, send.below());
    state = send.purpose() == Purpose.REPEAT && hasUntried() ? State.PROBING : State.REFUSED;
    return keep(send);
  }

  private Verdict postpone(Send send, Answer.Failure answer, Duration retryAfter) {
    long now = clock.nanos();
    outageNanos = now;
    long pause = Math.max(countFailure(answer), TimeUnit.NANOSECONDS.convert(retryAfter));
    if (state == State.PAUSED) {
      pause = Math.max(pause, retryNanos - now);
    }
    retryNanos = now + pause;
    if (send.purpose() != Purpose.REPEAT) {
      // The attempt failed, but the server did not refuse its items, so do not count them among the
      // refused items.
      refusedBelow = Math.min(refusedBelow, send.from());
    }
    postponedBelow = Math.max(postponedBelow, send.below());
    width = 1;
    state = State.PAUSED;
    return keep(send);
  }

  /// Records a failure.
  ///
  /// @return the pause before the next attempt, in nanoseconds
  private long countFailure(Answer.Failure answer) {
    problem = answer.reason();
    return backoffs.apply(answer).pause(++failures, random).toNanos();
  }

  private Verdict keep(Send send) {
    unsent.add(send.from(), send.below());
    skippableBelow = end;
    return Verdict.KEEP;
  }

  // ---- queries

  public State state() {
    return state;
  }

  /// Returns the number of the first unfinished item. All items below this number are finished.
  public long first() {
    return Math.min(unsent.ceiling(0), inFlight.isEmpty() ? end : inFlight.first());
  }

  /// Whether an operator can skip the first unfinished item. This is allowed only if the item was
  /// already queued when an attempt last failed.
  public boolean canSkip() {
    return first() < skippableBelow;
  }

  /// Why items are waiting, or null if nothing has failed since the last progress.
  public @Nullable String problem() {
    return problem;
  }

  /// Returns the [#problem] if it should raise an alarm, or null otherwise.
  public @Nullable String outage() {
    String currentProblem = problem;
    return clock.nanos() - outageNanos >= 0 ? currentProblem : null;
  }
}
