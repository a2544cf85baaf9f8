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

/// Decides which items go to a server next, when, and which are given up. It knows them only by
/// their numbers, from 0. The sender asks for the [#next] action, does the I/O, and reports
/// [#onSent] and [#onAnswer]. It may have several attempts in flight.
///
/// A refusal is final only if the server takes an item of the same attempt, or a later one. While
/// it refuses everything, the first few items are repeated, and each later one is tried once. After
/// any other failure, all items wait.
///
/// Owner: one thread, or one lock. Any thread may call [#outage].
public final class DeliveryMachine {
  /// A single bad item usually has a good one behind it within this time, and is no outage.
  private static final Duration REFUSAL_GRACE = Duration.ofSeconds(3);

  private static final int REPEATED_ITEMS = 8;
  private static final long WIDTH_MAX = Integer.MAX_VALUE;

  public enum State {
    /// Items leave in order, as fast as the sender can.
    FLOWING,
    /// The server has failed. Nothing leaves until the pause is over.
    PAUSED,
    /// It has refused the first items. They are repeated after a pause.
    REFUSED,
    /// It has refused them again. Later items leave until one of them is answered.
    PROBING
  }

  private final Clock clock;
  private final Function<Answer.Failure, Backoff> backoffs;
  private final Duration probePause;
  private final RandomGenerator random;
  private final Ranges unsent = new Ranges();
  private final TreeSet<Long> inFlight = new TreeSet<>(); // the first item of each attempt
  private State state = State.FLOWING;
  private long end;
  private long refusedBelow; // since the last progress
  private long overtakenBelow;
  private long postponedBelow;
  private long skippableBelow;
  private long width = WIDTH_MAX; // of PROBE and ISOLATE: one item can make a whole batch fail
  private int failures;
  private long retryNanos;
  private long probeNanos;
  private volatile long outageNanos;
  private volatile @Nullable String problem;

  /// @param probePause the longest pause after a refusal, while some items were not tried yet
  public DeliveryMachine(
      Clock clock, Backoff backoff, Duration probePause, RandomGenerator random) {
    this(clock, unused -> backoff, probePause, random);
  }

  /// For a server that punishes some failures, as with a ban after wrong passwords.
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

  /// Changes nothing, so a sender without room can ignore the result.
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

  /// Replaces [#next] while an operator wants to skip an item. The one that makes a batch fail need
  /// not be its first. So this sends growing batches, until an item fails alone.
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
    return new Send(from, unsent.endOf(from), purpose).limit(items);
  }

  /// Otherwise each retry of a postponed item would let more items pass it.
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

  /// Ignores numbers up to the highest that was queued before.
  public void onQueued(long from, long below) {
    unsent.add(Math.max(from, end), below);
    end = Math.max(end, below);
  }

  /// The sender has dropped and counted the oldest items itself, for example because they expired.
  /// An attempt in flight must be removed whole, and its answer must not be reported.
  public void onRemoved(long below) {
    onRemoved(0, below);
  }

  /// The same for any range.
  public void onRemoved(long from, long below) {
    unsent.remove(from, below);
    inFlight.subSet(from, below).clear();
    if (first() == end) {
      resume();
    }
  }

  /// @param send the last action, or its beginning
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

  /// Forgets the failures, and ends the pause.
  public void resume() {
    state = State.FLOWING;
    refusedBelow = 0;
    failures = 0;
    problem = null;
  }

  private Verdict settle() {
    if (state != State.PAUSED) { // else another attempt of the same window has failed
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
      refusedBelow = Math.min(refusedBelow, send.from()); // these items still need their try
    }
    postponedBelow = Math.max(postponedBelow, send.below());
    width = 1;
    state = State.PAUSED;
    return keep(send);
  }

  /// @return the pause in nanoseconds
  private long countFailure(Answer.Failure answer) {
    problem = answer.why();
    return backoffs.apply(answer).pause(++failures, random).toNanos();
  }

  private Verdict keep(Send send) {
    unsent.add(send.from(), send.below());
    skippableBelow = end;
    return Verdict.KEEP;
  }

  // ---- questions

  public State state() {
    return state;
  }

  /// All items below this number are finished.
  public long first() {
    return Math.min(unsent.ceiling(0), inFlight.isEmpty() ? end : inFlight.first());
  }

  /// A skip applies only to items that were waiting at the last failure.
  public boolean canSkip() {
    return first() < skippableBelow;
  }

  /// Why items wait; null: nothing has failed since the last progress.
  public @Nullable String problem() {
    return problem;
  }

  /// The [#problem], if it should have an alarm.
  public @Nullable String outage() {
    String currentProblem = problem;
    return clock.nanos() - outageNanos >= 0 ? currentProblem : null;
  }
}
