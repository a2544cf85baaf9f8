package io.relais.plugins.history;

import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.HOUR;
import static io.relais.plugins.history.MeterHistory.START;
import static io.relais.plugins.history.MeterHistory.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.rules.history.Aggregate;
import io.relais.rules.history.Aggregate.Kind;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.PointFilter;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a query through the `Snapshot` interface gives the same results from raw points, from
/// cached aggregates, and from the 15-minute aggregates that remain after the points have expired.
class SnapshotTest {
  private static final long FIRST = START - 10 * HOUR;
  private static final long[] BUCKETS = {
    nanos(FIRST), nanos(FIRST + HOUR), nanos(FIRST + 3 * HOUR)
  };
  private static final Kind[] SUMMARIZED = {
    Kind.COUNT, Kind.SUM, Kind.MEAN, Kind.MIN, Kind.MAX, Kind.FIRST, Kind.LAST, Kind.SPREAD
  };

  private final MeterHistory meter;

  SnapshotTest(@TempDir Path folder) {
    meter = new MeterHistory(folder);
  }

  @AfterEach
  void close() {
    meter.close();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  void summaries_give_the_same_aggregates_as_their_points(boolean isSmall, boolean keepsOldFormat)
      throws IOException {
    meter.isSmall = isSmall;
    meter.keepsOldFormat = keepsOldFormat;
    meter.restart();
    writeEightHours();
    var fromPoints = aggregates(FIRST, null, SUMMARIZED);

    meter.run(HOUR);
    var fromCache = aggregates(FIRST, null, SUMMARIZED);
    meter.run(3 * DAY);

    assertThat(fromPoints.getFirst())
        .containsExactly(720L, 258_840.0, 359.5, 0.0, 719.0, 0.0, 719.0, 719.0);
    assertThat(fromCache).isEqualTo(fromPoints);
    assertThat(meter.points()).isZero();
    assertThat(aggregates(FIRST, null, SUMMARIZED)).isEqualTo(fromPoints);
    assertThat(selected(Kind.FIRST)).containsExactly(nanos(FIRST), 0.0);
    assertThat(selected(Kind.MAX)).containsExactly(nanos(FIRST + 8 * HOUR - 5_000), 5_759.0);
    assertThat(selected(Kind.LAST)).isEqualTo(selected(Kind.MAX));
  }

  @Test
  void a_query_that_needs_expired_points_fails_and_says_where_raw_points_begin()
      throws IOException {
    writeEightHours();
    meter.run(3 * DAY);
    meter.write(meter.now - HOUR, 1_000, 1, 2, 9);
    var filter =
        new PointFilter.Comparison(
            new PointFilter.Constant(1L), PointFilter.Operator.LESS, new PointFilter.Constant(2L));

    for (Kind kind : List.of(Kind.MEDIAN, Kind.STDDEV, Kind.PERCENTILE)) {
      assertThatThrownBy(() -> aggregates(FIRST, null, Kind.MEAN, kind))
          .hasMessageContainingAll(
              kind.functionName() + "() needs raw points", "up to 2026-12-31T21:59:55Z");
    }
    assertThatThrownBy(() -> aggregates(FIRST, filter, Kind.MEAN))
        .hasMessageContaining("a condition on a field needs raw points");
    assertThat(aggregates(START, filter, Kind.MEDIAN)).containsExactly(List.of(2.0));
  }

  @Test
  void hundreds_of_scattered_series_are_grouped() throws IOException {
    meter.write(
        IntStream.range(1_000, 1_600)
            .mapToObj(i -> MeterHistory.point(FIRST, "site" + i, "kwh", i % 3))
            .toList());
    Map<Integer, Object> sums = new TreeMap<>();

    read(
        FIRST,
        null,
        (snapshot, scan) -> {
          List<Series> all = scan.groups().getFirst();
          var groups =
              Stream.of(1.0, 2.0)
                  .map(
                      value ->
                          all.stream()
                              .filter(series -> series.latest().getFirst().number() == value)
                              .toList())
                  .toList();
          snapshot.aggregate(
              scan.withGroups(groups),
              BUCKETS,
              field(scan),
              List.of(new Aggregate(Kind.SUM, 0)),
              (group, _, values) -> sums.put(group, values[0]));
        });

    assertThat(sums).isEqualTo(Map.of(0, 200.0, 1, 400.0));
  }

  @ParameterizedTest
  @CsvSource({"false, north", "false, south", "true, south"})
  void fields_that_are_aggregated_together_ignore_each_others_points(
      boolean isSmall, String secondSite) throws IOException {
    meter.isSmall = isSmall;
    meter.restart();
    meter.write(
        List.of(
            MeterHistory.point(FIRST, "north", "a", 1),
            MeterHistory.point(FIRST + 1, secondSite, "b", 20),
            MeterHistory.point(FIRST + 2, "north", "a", 3),
            MeterHistory.point(FIRST + HOUR, secondSite, "b", 40)));
    Map<Integer, String> rows = new TreeMap<>();

    read(
        FIRST,
        null,
        (snapshot, scan) -> {
          List<Column> fields = new ArrayList<>();
          List<Aggregate> aggregates = new ArrayList<>();
          for (Column field : scan.measurement().columns(Column.Kind.NUMBER)) {
            for (Kind kind : List.of(Kind.COUNT, Kind.MEAN, Kind.FIRST, Kind.LAST)) {
              fields.add(field);
              aggregates.add(new Aggregate(kind, 0));
            }
          }
          assertThat(
                  snapshot.aggregateTogether(
                      scan,
                      BUCKETS,
                      fields,
                      aggregates,
                      (_, bucket, values) -> rows.put(bucket, Arrays.toString(values))))
              .isTrue();
        });

    assertThat(rows.values())
        .containsExactly(
            "[2, 2.0, 1.0, 3.0, 1, 20.0, 20.0, 20.0]",
            "[null, null, null, null, 1, 40.0, 40.0, 40.0]");
  }

  private void writeEightHours() throws IOException {
    meter.setRetention(DAY, YEAR);
    meter.write(FIRST, 5_000, IntStream.range(0, 5_760).asDoubleStream().toArray());
  }

  private List<List<Object>> aggregates(
      long fromMillis, @Nullable PointFilter filter, Kind... kinds) throws IOException {
    List<Aggregate> aggregates = Stream.of(kinds).map(kind -> new Aggregate(kind, 50)).toList();
    Map<Integer, List<Object>> rows = new TreeMap<>();
    read(
        fromMillis,
        filter,
        (snapshot, scan) ->
            snapshot.aggregate(
                scan,
                BUCKETS,
                field(scan),
                aggregates,
                (_, bucket, values) -> rows.put(bucket, List.of(values))));
    return List.copyOf(rows.values());
  }

  private List<Object> selected(Kind kind) throws IOException {
    List<Object> point = new ArrayList<>();
    read(
        FIRST,
        null,
        (snapshot, scan) ->
            snapshot.select(
                scan,
                new long[] {0},
                new Aggregate(kind, 0),
                List.of(field(scan)),
                (_, _, time, values) -> Collections.addAll(point, time, values[0])));
    return point;
  }

  private void read(long fromMillis, @Nullable PointFilter filter, BiConsumer<Snapshot, Scan> query)
      throws IOException {
    meter.history.read(
        snapshot -> {
          Measurement measurement = snapshot.measurements().getFirst();
          List<List<Series>> groups = List.of(List.copyOf(measurement.series().values()));
          query.accept(
              snapshot,
              new Scan(
                  measurement,
                  groups,
                  nanos(fromMillis),
                  Long.MAX_VALUE,
                  filter,
                  new ValueBudget(1_000)));
          return true;
        });
  }

  private static Column field(Scan scan) {
    return scan.measurement().columns(Column.Kind.NUMBER).getFirst();
  }

  private static long nanos(long millis) {
    return millis * 1_000_000;
  }
}
