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

  private final InFlightPacer pacer = new InFlightPacer();
  private final PriorityQueue<Flight> inFlight =
      new PriorityQueue<>(
          Comparator.comparingLong(Flight::answerMillis)
              .thenComparingInt(flight -> flight.sent.number));
  private long now;
  private long freeMillis;
  private long acks;
  private int payloadBytes = 10;

  private Window.Sent send() {
    var sent = new Window.Sent();
    sent.millis = now;
    sent.payloadBytes = payloadBytes;
    pacer.onSent(sent);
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
      while (!inFlight.isEmpty() && inFlight.element().answerMillis <= now) {
        Flight answered = inFlight.remove();
        pacer.onAck(answered.sent, now);
        acks++;
      }
      pacer.onWaited(now);
      int available = supply == Supply.ENDLESS ? 1_024 : now % 100 == 0 ? 1 : 0;
      for (; available > 0 && pacer.room() > 0 && inFlight.size() < 1_024; available--) {
        inFlight.add(new Flight(send(), ackTime.applyAsLong(now)));
      }
      maxInFlight = Math.max(maxInFlight, inFlight.size());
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
  void a_slow_reader_has_few_messages_in_flight(long millisEach, int expectedInFlight) {
    assertThat(run(120_000, oneAfterAnother(millisEach))).isEqualTo(expectedInFlight);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 100, 600, 5_000})
  void a_fast_reader_has_its_whole_window_after_six_round_trips(long roundTripMillis) {
    assertThat(run(6 * roundTripMillis + 1, sent -> sent + roundTripMillis)).isEqualTo(1_024);
  }

  @Test
  void a_client_that_acknowledges_every_ten_seconds_gets_its_whole_window() {
    assertThat(run(6_001, sent -> (sent / 10_000 + 1) * 10_000)).isEqualTo(1_024);
  }

  @Test
  void the_limit_shrinks_when_a_reader_becomes_slow() {
    run(100, sent -> sent + 1);

    run(60_000, oneAfterAnother(30));

    assertThat(inFlight).hasSize(InFlightPacer.LIMIT_MIN);
  }

  @ParameterizedTest
  @ValueSource(longs = {400, 600, 2_000, 10_000})
  void a_consumer_that_begins_to_acknowledge_late_gets_its_whole_window(long workMillis) {
    pacer.onAck(send(), 0);

    run(10 * workMillis, sent -> sent + workMillis);

    assertThat(inFlight.size()).isEqualTo(1_024);
  }

  @Test
  void a_consumer_whose_work_slowly_gets_longer_gets_its_whole_window() {
    for (long workMillis = 1; workMillis <= 2_000; workMillis++) {
      long work = workMillis;
      run(100, sent -> sent + work, Supply.TEN_PER_SECOND);
    }

    run(20_000, sent -> sent + 2_000);

    assertThat(inFlight.size()).isEqualTo(1_024);
  }

  @ParameterizedTest
  @CsvSource({"1500, 2500, true", "0, 4000, true", "1500, 2500, false", "0, 4000, false"})
  void a_consumer_with_varying_work_uses_most_of_its_window(
      long shortestMillis, long longestMillis, boolean keepsOrder) {
    var random = new Random(1);
    LongUnaryOperator work = sent -> sent + random.nextLong(shortestMillis, longestMillis);
    long roundTripMillis = keepsOrder ? longestMillis : (shortestMillis + longestMillis) / 2;

    assertThat(acksPerRoundTrip(roundTripMillis, keepsOrder ? inOrder(work) : work))
        .isGreaterThan(900);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 100, 1_000, 10_000})
  void a_consumer_that_acknowledges_some_messages_at_once_uses_most_of_its_window(int oneIn) {
    var random = new Random(1);
    LongUnaryOperator work =
        sent -> sent + (random.nextInt(oneIn) == 0 ? 1 : random.nextInt(1_700, 2_300));

    assertThat(acksPerRoundTrip(2_000, work)).isGreaterThan(900);
  }

  /// Returns the average number of acknowledgements per round trip, measured after one immediate
  /// acknowledgement and half a minute of warm-up.
  private long acksPerRoundTrip(long roundTripMillis, LongUnaryOperator ackTime) {
    pacer.onAck(send(), 0);
    run(30_000, ackTime);
    acks = 0;
    run(100 * roundTripMillis, ackTime);
    return acks / 100;
  }

  @ParameterizedTest
  @ValueSource(longs = {30, 200})
  void a_slow_reader_that_stalls_now_and_then_returns_to_a_short_queue(long millisEach) {
    for (int stall = 0; stall < 20; stall++) {
      freeMillis += 900;
      run(300 * millisEach, oneAfterAnother(millisEach));

      assertThat(run(1_000, oneAfterAnother(millisEach)))
          .isLessThanOrEqualTo(InFlightPacer.LIMIT_MIN);
    }
  }

  @Test
  void messages_whose_acknowledgement_was_skipped_do_not_count_as_in_flight() {
    for (int i = 0; i < 100; i++) {
      send();
      pacer.onAck(send(), 0);
    }

    assertThat(pacer.room()).isEqualTo(200);
  }

  @Test
  void many_small_messages_do_not_raise_the_limit_for_large_ones() {
    for (int i = 0; i < 300; i++) {
      pacer.onAck(send(), 0);
    }
    payloadBytes = 2_000;

    assertThat(run(10_000, oneAfterAnother(330))).isEqualTo(InFlightPacer.LIMIT_MIN);
  }
}
