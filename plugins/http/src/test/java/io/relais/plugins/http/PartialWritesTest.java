package io.relais.plugins.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.Bisector.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartialWritesTest {
  private static final String TOO_OLD = "partial write: points beyond retention policy";
  private static final String LIMIT = "partial write: max-values-per-tag limit exceeded";
  private static final List<Point> POINTS =
      IntStream.range(0, 200)
          .mapToObj(
              i ->
                  new Point(
                      i, new TreeMap<>(Map.of("device", "d" + i % 20)), List.of(Field.of("n", i))))
          .toList();

  private final PartialWrites partialWrites = new PartialWrites();
  private final Bisector<Point> bisector =
      new Bisector<>(1_000_000, Lines::estimatedBytes, partialWrites::shape);

  /// Writes the points to a server that drops some, and checks that exactly those are refused.
  ///
  /// @return the number of requests
  private int write(Predicate<Point> isDropped, String reason) throws Exception {
    List<List<Point>> requests = new ArrayList<>();
    List<Point> refused = new ArrayList<>();

    Stored counted =
        bisector.write(
            1,
            POINTS.size(),
            POINTS,
            part -> {
              requests.add(part);
              int dropped = (int) part.stream().filter(isDropped).count();
              return partialWrites.refuseIfPartial(part, new Stored(dropped, reason));
            },
            (point, _) -> refused.add(point));

    assertThat(counted.rejected()).isZero();
    assertThat(refused)
        .containsExactlyInAnyOrderElementsOf(POINTS.stream().filter(isDropped).toList());
    return requests.size();
  }

  private static Predicate<Point> ofDevice(String pattern) {
    return point -> point.tags().getOrDefault("device", "").matches(pattern);
  }

  @Test
  void old_points_are_separated_at_once_whatever_their_devices() throws Exception {
    assertThat(write(point -> point.timeNanos() < 77, TOO_OLD)).isEqualTo(4);
  }

  @Test
  void a_wrong_guess_still_finds_the_dropped_points() throws Exception {
    write(point -> point.timeNanos() % 7 == 3, TOO_OLD);
    write(ofDevice("d3"), LIMIT);
    write(ofDevice("d4").or(point -> point.timeNanos() == 3), LIMIT);
  }

  @Test
  void dropped_series_are_suspected_until_they_are_stored() throws Exception {
    write(ofDevice("d1|d7|d15"), LIMIT);
    assertThat(write(ofDevice("d1|d7|d15"), LIMIT)).isEqualTo(4);

    write(ofDevice("d7"), LIMIT);
    assertThat(write(ofDevice("d7"), LIMIT)).isEqualTo(4);
  }
}
