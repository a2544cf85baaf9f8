package io.relais.runtime.delivery;

import static io.relais.runtime.delivery.Action.Purpose.ISOLATE;
import static io.relais.runtime.delivery.Action.Purpose.LAST_TRY;
import static io.relais.runtime.delivery.Action.Purpose.NORMAL;
import static io.relais.runtime.delivery.Action.Purpose.PROBE;
import static io.relais.runtime.delivery.Action.Purpose.REPEAT;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.runtime.Backoff;
import io.relais.runtime.ManualClock;
import io.relais.runtime.delivery.Action.Purpose;
import io.relais.runtime.delivery.Action.Send;
import io.relais.runtime.delivery.DeliveryMachine.State;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class DeliveryMachineTest {
  private static final Answer REFUSED = new Answer.Refused("bad");
  private static final Answer NO_RESPONSE = new Answer.NoAnswer("silent");

  /// A random generator that makes `Backoff` always pick the shortest pause, which is half of the
  /// longest possible pause.
  private static final RandomGenerator SHORTEST = () -> 0;

  private final ManualClock clock = new ManualClock();
  private final Backoff backoff = new Backoff(ofSeconds(2), ofSeconds(16));
  private final DeliveryMachine machine =
      new DeliveryMachine(clock, backoff, ofMillis(100), SHORTEST);

  private Send send(int items) {
    Send send = ((Send) machine.next()).limit(items);
    machine.onSent(send);
    return send;
  }

  private Verdict expect(long from, long below, Purpose purpose, Answer answer) {
    var send = new Send(from, below, purpose);
    assertThat(purpose == ISOLATE ? machine.nextToSkip() : machine.next()).isEqualTo(send);
    machine.onSent(send);
    return machine.onAnswer(send, answer);
  }

  private void expectPause(long millis) {
    assertThat(machine.next()).isEqualTo(new Action.Wait(ofMillis(millis)));
    clock.advance(ofMillis(millis));
  }

  @Test
  void pauses_double_until_the_server_accepts_an_item() {
    machine.onQueued(0, 5);
    for (int millis : List.of(1_000, 2_000, 4_000, 8_000, 8_000)) {
      assertThat(expect(0, 5, NORMAL, new Answer.Unauthorized("401"))).isEqualTo(Verdict.KEEP);
      assertThat(machine.outage()).isEqualTo("401");
      expectPause(millis);
    }
    assertThat(machine.onAnswer(send(2), Answer.TAKEN_IN_PART)).isEqualTo(Verdict.SETTLE);
    assertThat(machine.outage()).isNull();
    expect(2, 5, NORMAL, NO_RESPONSE);
    expectPause(1_000);
  }

  @Test
  void refused_items_are_dropped_after_a_later_item_is_accepted_and_their_last_try_fails() {
    machine.onQueued(10, 30);
    expect(10, 30, NORMAL, REFUSED);
    expectPause(1_000);
    expect(10, 18, REPEAT, REFUSED);
    machine.onQueued(10, 40);
    expectPause(100);
    expect(10, 18, REPEAT, REFUSED);
    assertThat(machine.state()).isEqualTo(State.PROBING);
    expect(30, 40, PROBE, new Answer.Refused("another reason"));
    assertThat(machine.problem()).isEqualTo("bad");
    expectPause(4_000);
    machine.onQueued(40, 41);
    expect(10, 18, REPEAT, REFUSED);
    expect(40, 41, PROBE, Answer.TAKEN);
    assertThat(machine.first()).isEqualTo(10);
    assertThat(expect(10, 40, LAST_TRY, REFUSED)).isEqualTo(Verdict.SETTLE);
    assertThat(machine.first()).isEqualTo(41);
    assertThat(machine.next()).isEqualTo(Action.IDLE);
  }

  @Test
  void the_order_is_preserved_if_the_server_stops_refusing() {
    machine.onQueued(0, 30);
    machine.onAnswer(send(20), REFUSED);
    expectPause(100);
    expect(0, 8, REPEAT, Answer.TAKEN);
    expect(8, 30, NORMAL, Answer.TAKEN);
  }

  @Test
  void refusals_count_as_an_outage_after_three_seconds() {
    machine.onQueued(0, 1);
    expect(0, 1, NORMAL, REFUSED);
    clock.advance(ofMillis(2_999));
    expect(0, 1, REPEAT, REFUSED);
    assertThat(machine.outage()).isNull();
    clock.advance(ofMillis(1));
    assertThat(machine.outage()).isEqualTo("bad");
  }

  @Test
  void after_a_failed_probe_the_next_ones_grow_from_one_item() {
    machine.onQueued(5, 50);
    machine.onAnswer(send(1), REFUSED);
    expectPause(100);
    expect(5, 6, REPEAT, REFUSED);
    expect(6, 50, PROBE, NO_RESPONSE);
    expectPause(4_000);
    expect(5, 6, REPEAT, NO_RESPONSE);
    expectPause(8_000);
    expect(5, 6, REPEAT, REFUSED);
    expect(6, 7, PROBE, REFUSED);
    expectPause(100);
    expect(5, 7, REPEAT, REFUSED);
    expect(7, 9, PROBE, Answer.TAKEN);
  }

  @Test
  void a_skip_drops_the_first_item_that_fails_alone() {
    machine.onQueued(0, 3);
    expect(0, 3, NORMAL, NO_RESPONSE);
    expect(0, 1, ISOLATE, Answer.TAKEN);
    assertThat(expect(1, 3, ISOLATE, NO_RESPONSE)).isEqualTo(Verdict.KEEP);
    assertThat(expect(1, 2, ISOLATE, NO_RESPONSE)).isEqualTo(Verdict.SKIP);
    expect(2, 3, NORMAL, Answer.TAKEN);
  }

  @Test
  void a_skip_keeps_the_items_that_were_queued_after_the_failure() {
    machine.onQueued(0, 2);
    expect(0, 2, NORMAL, NO_RESPONSE);
    machine.onQueued(2, 4);
    expect(0, 1, ISOLATE, NO_RESPONSE);
    assertThat(machine.problem()).isEqualTo("silent");
    expect(1, 2, ISOLATE, REFUSED);
    assertThat(machine.problem()).isNull();
    assertThat(machine.nextToSkip()).isEqualTo(new Send(2, 4, NORMAL));
  }

  @Test
  void a_window_waits_for_the_longest_pause_and_nothing_new_overtakes_its_retry() {
    machine.onQueued(0, 9);
    List<Send> window = List.of(send(1), send(1), send(1));
    machine.onAnswer(window.get(0), new Answer.NotNow("full", ofMinutes(1)));
    assertThat(machine.nextToSkip()).isEqualTo(Action.IDLE);
    machine.onAnswer(window.get(2), NO_RESPONSE);
    machine.onAnswer(window.get(1), Answer.TAKEN);
    expectPause(60_000);
    for (Send retry : List.of(send(1), send(1))) {
      assertThat(machine.next()).isEqualTo(Action.IDLE);
      machine.onAnswer(retry, Answer.TAKEN);
    }
    expect(3, 9, NORMAL, Answer.TAKEN);
  }

  @Test
  void a_problem_ends_when_the_sender_has_removed_all_items() {
    machine.onQueued(0, 3);
    expect(0, 3, NORMAL, NO_RESPONSE);
    machine.onRemoved(1);
    expectPause(1_000);
    Send removed = send(1);
    machine.onRemoved(3);
    assertThat(machine.problem()).isNull();
    assertThatThrownBy(() -> machine.onAnswer(removed, Answer.TAKEN))
        .hasMessageContaining("not in flight");
  }

  @Test
  void items_that_were_overtaken_on_an_earlier_connection_get_only_a_last_try() {
    machine.onQueued(1, 9);
    Send send = ((Send) machine.next()).limit(2).asLastTry();
    machine.onSent(send);
    assertThat(machine.onAnswer(send, REFUSED)).isEqualTo(Verdict.SETTLE);
    expect(3, 9, NORMAL, REFUSED);
  }

  @Test
  void a_postponed_item_between_refused_items_is_retried() {
    machine.onQueued(0, 3);
    List<Send> window = List.of(send(1), send(1), send(1));
    machine.onAnswer(window.get(0), REFUSED);
    machine.onAnswer(window.get(2), REFUSED);
    machine.onAnswer(window.get(1), NO_RESPONSE);
    expectPause(4_000);
    expect(0, 1, REPEAT, REFUSED);
    expect(1, 2, PROBE, Answer.TAKEN);
  }

  @Test
  void a_pause_of_centuries_does_not_overflow() {
    machine.onQueued(0, 1);

    expect(0, 1, NORMAL, new Answer.NotNow("never", Duration.ofDays(1_000_000)));

    assertThat(((Action.Wait) machine.next()).time()).isGreaterThan(Duration.ofDays(100_000));
  }

  @Test
  void items_can_be_removed_between_others() {
    machine.onQueued(0, 9);

    machine.onRemoved(2, 5);

    expect(0, 2, NORMAL, Answer.TAKEN);
    expect(5, 9, NORMAL, Answer.TAKEN);
  }
}
