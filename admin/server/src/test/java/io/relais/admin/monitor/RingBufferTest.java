package io.relais.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RingBufferTest {
  private static List<String> points(RingBuffer ring, int series, long from, long to) {
    List<String> found = new ArrayList<>();
    ring.forEach(series, from, to, (time, value) -> found.add(time + "=" + value));
    return found;
  }

  @Test
  void a_ring_keeps_the_newest_of_each_series_in_order() {
    var ring = new RingBuffer(2, 3, 5);

    for (int i = 1; i <= 5; i++) {
      ring.add(i, new double[] {i, -i});
    }

    assertThat(points(ring, 0, 0, 10)).containsExactly("3=3.0", "4=4.0", "5=5.0");
    assertThat(points(ring, 1, 4, 4)).containsExactly("4=-4.0");
  }

  @Test
  void a_partly_filled_ring_returns_only_the_added_points() {
    var ring = new RingBuffer(1, 3, 5);

    ring.add(7, new double[] {1});

    assertThat(points(ring, 0, 0, 10)).containsExactly("7=1.0");
    assertThat(points(new RingBuffer(1, 3, 5), 0, 0, 10)).isEmpty();
  }
}
