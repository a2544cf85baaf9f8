package io.relais.broker.outbound;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TurnsTest {
  private static final class FakeLine implements Turns.Line {
    final long[] first = {0, 0};
    final long[] end = {0, 0};
    boolean hasWindow = true;
    int messagesMax = 100_000;
    long bytesMax = 256 << 20;

    @Override
    public long firstWaiting(int qos) {
      return first[qos];
    }

    @Override
    public long endOfWaiting(int qos) {
      return end[qos];
    }

    @Override
    public boolean canTake(int qos) {
      return qos == 0 || hasWindow;
    }

    @Override
    public boolean canAdvance() {
      return hasWindow;
    }

    @Override
    public int messagesMax() {
      return messagesMax;
    }

    @Override
    public long bytesMax() {
      return bytesMax;
    }
  }

  private final FakeLine line = new FakeLine();
  private final Turns turns = new Turns(line);
  private final Turns.Place place = turns.newPlace();

  /// Returns how many messages of 100 bytes the source may add now.
  private int allowed() {
    turns.grant();
    int count = 0;
    for (Turns.Turn turn = place.turn(); turn != null && turn.hasRoom(); count++) {
      turn.take(1, 100);
    }
    return count;
  }

  @Test
  void qos_0_overtakes_only_while_the_earlier_messages_cannot_be_sent() {
    line.end[1] = 3;
    assertThat(turns.mustWait(0)).isFalse();
    assertThat(turns.mustWait(1)).isTrue();

    line.hasWindow = false;

    assertThat(turns.mustWait(1)).isFalse();
  }

  @Test
  void a_source_waits_for_the_earlier_messages_but_not_for_later_ones() {
    line.end[0] = 4;
    line.end[1] = 2;
    place.await(1);
    line.end[0] = 10;
    line.end[1] = 5;
    place.await(1);

    line.first[0] = 4;
    assertThat(allowed()).isZero();
    line.first[1] = 2;
    assertThat(allowed()).isEqualTo(9);
  }

  @Test
  void a_full_window_holds_back_only_the_sources_that_need_it() {
    line.end[1] = 2;
    line.hasWindow = false;
    place.await(0);
    assertThat(allowed()).isPositive();

    place.leave();
    line.first[1] = 2;
    place.await(1);
    assertThat(allowed()).isZero();
  }

  @Test
  void a_source_that_has_added_messages_goes_to_the_end_of_the_line() {
    place.await(1);
    turns.grant();
    assertThat(requireNonNull(place.turn()).hasRoom()).isTrue();

    line.end[1] = 1;
    place.leave();
    place.await(1);

    assertThat(allowed()).isZero();
  }

  @Test
  void a_turn_stays_well_below_the_limits() {
    line.messagesMax = 100;
    place.await(1);
    line.end[1] = 75;
    assertThat(allowed()).isOne();

    line.end[1] = 0;
    place.await(1);
    line.end[1] = 74;
    assertThat(allowed()).isEqualTo(25);

    line.first[1] = 74;
    place.await(1);
    line.end[1] = 90;
    line.bytesMax = 0;
    assertThat(allowed()).isOne();
  }
}
