package io.relais.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients with an endless backlog, and at most 1,024 messages in flight.
class PaceTest {
  private record Flight(Window.Sent sent, long answerMillis) {}

  private final Pace pace = new Pace();
  private final ArrayDeque<Flight> flying = new ArrayDeque<>();
  private long now;
  private long freeMillis;
  private int payloadBytes = 10;

  private Window.Sent send() {
    var sent = new Window.Sent();
    sent.millis = now;
    sent.payloadBytes = payloadBytes;
    pace.onSent(sent);
    return sent;
  }

  /// @param answerTime for the time at which a message is sent
  /// @return the most messages in flight
  private int run(long millis, LongUnaryOperator answerTime) {
    int most = 0;
    for (long end = now + millis; now < end; now++) {
      while (!flying.isEmpty() && flying.element().answerMillis <= now) {
        Flight answered = flying.remove();
        pace.onAnswer(answered.sent, now);
      }
      pace.onWaited(now);
      while (pace.room() > 0 && flying.size() < 1_024) {
        flying.add(new Flight(send(), answerTime.applyAsLong(now)));
      }
      most = Math.max(most, flying.size());
    }
    return most;
  }

  private LongUnaryOperator oneAfterAnother(long millisEach) {
    return sent -> {
      freeMillis = Math.max(freeMillis, sent) + millisEach;
      return freeMillis;
    };
  }

  @ParameterizedTest
  @CsvSource({"10, 50", "30, 20", "900, 20", "1500, 40", "2500, 80"})
  void a_slow_reader_has_little_in_front_of_its_answers(long millisEach, int most) {
    assertThat(run(120_000, oneAfterAnother(millisEach))).isEqualTo(most);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 100, 600, 5_000})
  void a_fast_reader_has_its_whole_window_after_six_round_trips(long roundTripMillis) {
    assertThat(run(6 * roundTripMillis + 1, sent -> sent + roundTripMillis)).isEqualTo(1_024);
  }

  @Test
  void so_has_a_client_that_acknowledges_every_ten_seconds() {
    assertThat(run(6_001, sent -> (sent / 10_000 + 1) * 10_000)).isEqualTo(1_024);
  }

  @Test
  void a_reader_that_becomes_slow_gets_less() {
    run(100, sent -> sent + 1);

    run(60_000, oneAfterAnother(30));

    assertThat(flying).hasSize(Pace.LEAST);
  }

  @Test
  void messages_that_the_client_has_passed_over_do_not_count() {
    for (int i = 0; i < 100; i++) {
      send();
      pace.onAnswer(send(), 0);
    }

    assertThat(pace.room()).isEqualTo(200);
  }

  @Test
  void many_small_messages_earn_no_room_for_large_ones() {
    for (int i = 0; i < 300; i++) {
      pace.onAnswer(send(), 0);
    }
    payloadBytes = 2_000;

    assertThat(run(10_000, oneAfterAnother(330))).isEqualTo(Pace.LEAST);
  }
}
