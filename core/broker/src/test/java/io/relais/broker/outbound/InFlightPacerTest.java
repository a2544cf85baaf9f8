package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates clients with an endless backlog and at most 1,024 messages in flight.
class InFlightPacerTest {
  private record Flight(Window.Sent sent, long answerMillis) {}

  private enum Supply {
    ENDLESS,
    TEN_PER_SECOND
  }

  private final InFlightPacer pace = new InFlightPacer();
  private final PriorityQueue<Flight> flying =
      new PriorityQueue<>(
          Comparator.comparingLong(Flight::answerMillis)
              .thenComparingInt(flight -> flight.sent.number));
  private long now;
  private long freeMillis;
  private long answers;
  private int payloadBytes = 10;

  private Window.Sent send() {
    var sent = new Window.Sent();
    sent.millis = now;
    sent.payloadBytes = payloadBytes;
    pace.onSent(sent);
    return sent;
  }

  /// @param ackTime maps the time at which a message is sent to the time of its acknowledgement
  /// @return the maximum number of messages in flight
  private int run(long millis, LongUnaryOperator ackTime) {
    return run(millis, ackTime, Supply.ENDLESS);
  }

  private int run(long millis, LongUnaryOperator ackTime, Supply supply) {
    int maxInFlight = 0;
    for (long end = now + millis; now < end; now++) {
      while (!flying.isEmpty() && flying.element().answerMillis <= now) {
        Flight answered = flying.remove();
        pace.onAnswer(answered.sent, now);
        answers++;
      }
      pace.onWaited(now);
      int available = supply == Supply.ENDLESS ? 1_024 : now % 100 == 0 ? 1 : 0;
      for (; available > 0 && pace.room() > 0 && flying.size() < 1_024; available--) {
        flying.add(new Flight(send(), ackTime.applyAsLong(now)));
      }
      maxInFlight = Math.max(maxInFlight, flying.size());
    }
    return maxInFlight;
  }

  private LongUnaryOperator oneAfterAnother(long millisEach) {
    return sent -> {
      freeMillis = Math.max(freeMillis, sent) + millisEach;
      return freeMillis;
    };
  }

  private LongUnaryOperator inOrder(LongUnaryOperator ackTime) {
    return sent -> {
      freeMillis = Math.max(freeMillis, ackTime.applyAsLong(sent));
      return freeMillis;
    };
  }

  @ParameterizedTest
  @CsvSource({"10, 50", "30, 20", "900, 20", "1500, 40", "2500, 80"})
  void a_slow_reader_has_little_in_front_of_its_answers(long millisEach, int expectedInFlight) {
    assertThat(run(120_000, oneAfterAnother(millisEach))).isEqualTo(expectedInFlight);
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

    assertThat(flying).hasSize(InFlightPacer.LEAST);
  }

  @ParameterizedTest
  @ValueSource(longs = {400, 600, 2_000, 10_000})
  void a_consumer_that_begins_to_acknowledge_late_gets_its_whole_window(long workMillis) {
    pace.onAnswer(send(), 0);

    run(10 * workMillis, sent -> sent + workMillis);

    assertThat(flying.size()).isEqualTo(1_024);
  }

  @Test
  void a_consumer_whose_work_slowly_gets_longer_gets_its_whole_window() {
    for (long workMillis = 1; workMillis <= 2_000; workMillis++) {
      long work = workMillis;
      run(100, sent -> sent + work, Supply.TEN_PER_SECOND);
    }

    run(20_000, sent -> sent + 2_000);

    assertThat(flying.size()).isEqualTo(1_024);
  }

  @ParameterizedTest
  @CsvSource({"1500, 2500, true", "0, 4000, true", "1500, 2500, false", "0, 4000, false"})
  void a_consumer_with_varying_work_uses_most_of_its_window(
      long shortestMillis, long longestMillis, boolean keepsOrder) {
    var random = new Random(1);
    LongUnaryOperator work = sent -> sent + random.nextLong(shortestMillis, longestMillis);
    long roundTripMillis = keepsOrder ? longestMillis : (shortestMillis + longestMillis) / 2;

    assertThat(answersPerRoundTrip(roundTripMillis, keepsOrder ? inOrder(work) : work))
        .isGreaterThan(900);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 100, 1_000, 10_000})
  void a_consumer_that_acknowledges_some_messages_at_once_uses_most_of_its_window(int oneIn) {
    var random = new Random(1);
    LongUnaryOperator work =
        sent -> sent + (random.nextInt(oneIn) == 0 ? 1 : random.nextInt(1_700, 2_300));

    assertThat(answersPerRoundTrip(2_000, work)).isGreaterThan(900);
  }

  /// Returns the average number of acknowledgements per round trip, measured after one immediate
  /// acknowledgement and half a minute of warm-up.
  private long answersPerRoundTrip(long roundTripMillis, LongUnaryOperator ackTime) {
    pace.onAnswer(send(), 0);
    run(30_000, ackTime);
    answers = 0;
    run(100 * roundTripMillis, ackTime);
    return answers / 100;
  }

  @ParameterizedTest
  @ValueSource(longs = {30, 200})
  void a_slow_reader_that_stalls_now_and_then_returns_to_a_short_queue(long millisEach) {
    for (int stall = 0; stall < 20; stall++) {
      freeMillis += 900;
      run(300 * millisEach, oneAfterAnother(millisEach));

      assertThat(run(1_000, oneAfterAnother(millisEach))).isLessThanOrEqualTo(InFlightPacer.LEAST);
    }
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

    assertThat(run(10_000, oneAfterAnother(330))).isEqualTo(InFlightPacer.LEAST);
  }
}
