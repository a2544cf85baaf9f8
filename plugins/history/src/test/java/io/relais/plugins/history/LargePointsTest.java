package io.relais.plugins.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.table.Tables;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests points that together exceed the smallest `telemetry.history.memory-bytes`. The machine
/// tests check the heap of a real node.
@Tag("modules")
class LargePointsTest {
  private static final long START = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
  private static final HistorySettings LIMITS =
      new HistorySettings(Duration.ofDays(30), 10_000, 64 << 20, Duration.ofSeconds(60));
  private static final String LONG = "x".repeat(900_000);

  @TempDir Path folder;
  private final List<String> rejected = new ArrayList<>();
  private long offset;
  private DuckHistory history;

  @BeforeEach
  void open() {
    history =
        new DuckHistory(
            folder,
            LIMITS,
            () -> Long.MAX_VALUE,
            256 << 20,
            new RetentionClock(() -> START, () -> START));
    history.change(
        LIMITS, List.of(Rule.of("home", "", Rule.HISTORY), Rule.of("plant", "#", Rule.HISTORY)));
  }

  @AfterEach
  void close() {
    history.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void long_strings_survive_a_merge_the_deletion_of_another_field_and_a_restart(boolean isMapped)
      throws IOException {
    if (isMapped) {
      write("home", List.of(point(1_000, fields(Tables.DATABASE_COLUMNS, "f", "1"))));
    }
    for (Point point : points(80, _ -> List.of(Point.Field.of("log", LONG)))) {
      write("home", List.of(point));
    }

    write("home", points(80, i -> List.of(Point.Field.of("a", i), Point.Field.of("b", 1))));
    history.delete("home", new Deletion(TagFilter.ALL, "b", START, START + 50));
    close();
    open();

    assertThat(sql("SELECT count(*), min(length(log)), sum(a), sum(b) FROM home WHERE a >= 0"))
        .isEqualTo("[[80, 900000, 3160.0, 30.0]]");
    assertThat(sql("SELECT count(*) FROM home")).isEqualTo(isMapped ? "[[81]]" : "[[80]]");
    assertThat(rejected).isEmpty();
  }

  @Test
  void a_merge_that_would_make_a_point_too_large_rejects_only_that_point() throws IOException {
    write("home", List.of(point(0, fields(5, "a", LONG)), point(1, fields(1, "a", "short"))));

    write("home", points(2, _ -> fields(5, "b", LONG)));

    assertThat(rejected).singleElement().asString().contains("8 MiB");
    assertThat(sql("SELECT length(a0), length(b4) FROM home ORDER BY time"))
        .isEqualTo("[[900000, null], [5, 900000]]");
  }

  @Test
  void repeated_wide_points_of_a_rule_are_stored_once() throws IOException {
    List<Point> wide = points(300, _ -> fields(50, "f", "y".repeat(1_000)));
    write("plant", wide);

    write("plant", wide.reversed());

    assertThat(sql("SELECT count(*), count(f49) FROM plant")).isEqualTo("[[300, 300]]");
  }

  @Test
  void spacer_rows_are_not_counted_as_points_and_end_with_their_series() throws IOException {
    write("home", points(2, _ -> fields(1, "log", LONG)));
    var everything = new Deletion(TagFilter.ALL, null, START, START + 2);
    assertThat(history.preview("home", everything).points()).isEqualTo(2);

    history.queries().delete("home", new TagFilter(Map.of(Rule.MEASUREMENT_TAG, Set.of("m"))));

    write("home", points(1, _ -> fields(1, "log", "short")));
    assertThat(sql("SELECT count(*) FROM relais.points_1")).isEqualTo("[[1]]");
  }

  private static List<Point.Field> fields(int count, String prefix, String text) {
    return IntStream.range(0, count).mapToObj(i -> Point.Field.of(prefix + i, text)).toList();
  }

  private static List<Point> points(int count, IntFunction<List<Point.Field>> fields) {
    return IntStream.range(0, count).mapToObj(i -> point(i, fields.apply(i))).toList();
  }

  private static Point point(long millis, List<Point.Field> fields) {
    return new Point(
        (START + millis) * 1_000_000, new TreeMap<>(Map.of(Rule.MEASUREMENT_TAG, "m")), fields);
  }

  private void write(String rule, List<Point> points) throws IOException {
    history.write(
        new StreamBatch(rule, 7, offset, ++offset, START, START, points, List.of()),
        (_, reason) -> rejected.add(reason));
  }

  private String sql(String sql) throws IOException {
    return history.queries().sql(sql).rows().toString();
  }
}
