package io.relais.runtime.delivery;

import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A [DeliveryMachine] for a sender that has one item at a time. No later item can show that a
/// refusal is final, so the item stays until it is taken, or its sender gives it up.
///
/// Owner: one thread. Any thread may call [#problem].
public final class SingleDelivery {
  private final DeliveryMachine machine;

  /// @param failures in a row so far, for a sender that stores them. It must store the end of the
  ///   [#pause] too, because the first attempt is due at once
  public SingleDelivery(Clock clock, Backoff backoff, RandomGenerator random, int failures) {
    machine = new DeliveryMachine(clock, backoff, backoff.longest(), random);
    machine.restoreFailures(failures);
  }

  public boolean isDue() {
    return pause().isZero();
  }

  /// The time until the next attempt is due.
  public Duration pause() {
    return problem() != null && machine.next() instanceof Action.Wait(Duration time)
        ? time
        : Duration.ZERO;
  }

  public Verdict onAnswer(Answer answer) {
    var send = new Action.Send(machine.first(), machine.first() + 1, Action.Purpose.NORMAL);
    machine.onQueued(send.from(), send.below());
    machine.onSent(send);
    return machine.onAnswer(send, answer);
  }

  /// Why the last attempt has failed; null: it has not.
  public @Nullable String problem() {
    return machine.problem();
  }
}
