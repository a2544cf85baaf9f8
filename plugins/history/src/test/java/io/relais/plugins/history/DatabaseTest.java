package io.relais.plugins.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.Tables;
import io.relais.plugins.history.write.MeasurementWriter;
import io.relais.rules.history.Aggregate;
import io.relais.rules.history.Column;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Queries;
import io.relais.rules.history.Query;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import io.relais.rules.history.ValueBudget;
import io.relais.rules.history.WriteCheck;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Point;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the points are stored for a data rule that InfluxDB clients write to. Some of its
/// fields get their own columns, and the others are stored in map columns.
class DatabaseTest {
  private static final long DAY = 86_400_000;
  private static final long START = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
  private static final int FIELDS = 3 * Tables.DATABASE_COLUMNS;

  @TempDir Path folder;
  private final List<String> rejected = new ArrayList<>();
  private HistorySettings limits =
      new HistorySettings(Duration.ofDays(30), 10_000, 256 << 20, Duration.ofSeconds(60));
  private long heapBytes = 256 << 20;
  private long wall = START + DAY;
  private long offset;
  private DuckHistory history;

  @BeforeEach
  void open() {
    history =
        new DuckHistory(
            folder,
            limits,
            () -> Long.MAX_VALUE,
            heapBytes,
            new RetentionClock(() -> wall, () -> wall));
    history.change(
        limits,
        List.of(
            new Rule(
                "home",
                "",
                List.of(Rule.HISTORY),
                null,
                List.of(),
                false,
                null,
                null,
                List.of(),
                Layout.of(Format.AUTO, null, null),
                Duration.ofDays(365),
                null,
                null,
                List.of(),
                null)));
  }

  @AfterEach
  void close() {
    history.close();
  }

  @Test
  void random_writes_deletions_and_restarts_leave_the_last_value_of_each_series_time_and_field()
      throws IOException {
    var random = new Random(1);
    Map<List<Object>, Map<String, Object>> expected = new HashMap<>();
    for (int round = 0; round < 24; round++) {
      List<Point> points = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        // Some points are in the future. After a few rounds, there are so many fields that further
        // fields are stored in map columns.
        long millis = random.nextInt(12) * DAY / 4;
        String measurement = "m" + random.nextInt(3);
        Map<String, Point.Field> fields = new TreeMap<>();
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
          int number = random.nextInt(Math.min(FIELDS, 4 + 2 * round));
          fields.put("f" + number, randomField(number, random));
        }
        points.add(point(millis, measurement, fields.values().toArray(Point.Field[]::new)));
        fields.forEach(
            (name, field) ->
                expected
                    .computeIfAbsent(List.of(measurement, START + millis), _ -> new TreeMap<>())
                    .put(name, valueOf(field)));
      }
      write(points);
      if (round % 4 == 3) {
        String field = "f" + random.nextInt(Math.min(FIELDS, 4 + 2 * round));
        history.delete("home", new Deletion(TagFilter.ALL, field, START, START + 2 * DAY));
        expected.forEach(
            (key, values) -> {
              if ((Long) key.getLast() < START + 2 * DAY) {
                values.remove(field);
              }
            });
        expected.values().removeIf(Map::isEmpty);
      }
      if (round % 6 == 5) {
        List<Series.Value> before = latest();
        reopen();
        assertThat(latest()).isEqualTo(before);
      }
      assertThat(storedPoints()).as("round %d", round).isEqualTo(expected);
    }
    assertThat(rejected).isEmpty();
  }

  @Test
  void measurements_that_share_field_names_keep_their_types_and_exact_values() throws IOException {
    var random = new Random(2);
    Map<String, String> expected = new TreeMap<>(); // by measurement, time and field
    for (int round = 0; round < 16; round++) {
      List<Point> points = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        // Each field begins with one type, and later ones are stored in the map columns.
        int measurement = random.nextInt(Math.min(4, 1 + round / 2));
        int number = random.nextInt(3 + round);
        long millis = random.nextInt(6);
        String name = "f" + number;
        Point.Field field =
            switch ((measurement + number) % 4) {
              case 0 -> Point.Field.ofInteger(name, random.nextLong());
              case 1 -> Point.Field.ofBoolean(name, random.nextBoolean());
              case 2 -> Point.Field.of(name, random.nextDouble());
              default -> Point.Field.ofInteger(name, random.nextInt(9));
            };
        points.add(point(millis, "m" + measurement, field));
        expected.put(
            "m%s %s %s".formatted(measurement, nanos(millis), name),
            field.isBoolean()
                ? String.valueOf(field.number() == 1)
                : valueOf(field) + (field.integer() == null ? "" : "i"));
      }
      write(points);
      if (round % 3 == 2) {
        String field = "f" + random.nextInt(3 + round);
        history.delete("home", new Deletion(TagFilter.ALL, field, START, START + 3 + round / 2));
        long below = nanos(3 + round / 2);
        expected
            .keySet()
            .removeIf(
                key -> key.endsWith(" " + field) && Long.parseLong(key.split(" ", -1)[1]) < below);
        reopen();
      }

      assertThat(exportedValues()).as("round " + round).isEqualTo(expected);
    }
    assertThat(rejected).isEmpty();
  }

  @Test
  void a_number_that_its_field_would_round_is_stored_as_a_string() throws IOException {
    long large = (1L << 53) + 1;
    write(
        List.of(
            point(0, "a", Point.Field.ofInteger("v", large)),
            point(0, "b", Point.Field.of("v", 0.5))));
    reopen();

    write(
        List.of(
            point(1, "a", Point.Field.of("v", 0.5)),
            point(1, "b", Point.Field.ofInteger("v", large))));

    assertThat(exportedValues().values())
        .containsExactly(large + "i", "\"0.5\"", "0.5", "\"" + large + "\"");
  }

  @Test
  void large_integers_survive_a_crash_after_their_column_has_become_floating_point(
      @TempDir Path crashed) throws IOException {
    long large = (1L << 53) + 1;
    write(List.of(point(0, "a", Point.Field.ofInteger("v", large))));
    write(List.of(point(0, "b", Point.Field.of("v", 0.5))));
    write(List.of(point(1, "a", Point.Field.ofInteger("v", large + 2))));

    for (String file : List.of("history.duckdb", "history.duckdb.wal")) {
      Files.copy(folder.resolve(file), crashed.resolve(file));
    }
    folder = crashed;
    reopen();

    assertThat(exportedValues().values()).containsExactly(large + "i", (large + 2) + "i", "0.5");
  }

  @Test
  void a_column_of_version_1_accepts_the_booleans_that_it_has_stored_as_numbers() throws Exception {
    write(List.of(point(0, "door", Point.Field.of("v", 1))));
    Point open = point(1, "door", Point.Field.ofBoolean("v", true));
    assertThat(history.checkWrite("home", false).check(open)).contains("type conflict");
    close();
    try (var connection =
            DriverManager.getConnection("jdbc:duckdb:" + folder.resolve("history.duckdb"));
        var statement = connection.createStatement()) {
      statement.execute(
          "UPDATE relais.measurements SET layout = replace(layout, ',\"large\":false,\"narrower\":{},\"inherited\":false', '')");
    }
    open();

    write(List.of(point(0, "other", Point.Field.ofInteger("v", 1))));
    reopen();

    assertThat(history.checkWrite("home", false).check(open)).isNull();
  }

  /// Returns the values as they are written in an export, by measurement, time and field.
  private Map<String, String> exportedValues() throws IOException {
    Map<String, String> values = new TreeMap<>();
    for (String line : exportLines(TagFilter.ALL, 0)) {
      String[] parts = line.split(" ", -1);
      for (String field : parts[1].split(",", -1)) {
        String[] pair = field.split("=", -1);
        assertThat(values.put(parts[0] + " " + parts[2] + " " + pair[0], pair[1])).isNull();
      }
    }
    return values;
  }

  private static Point.Field randomField(int number, Random random) {
    return switch (number % 3) {
      case 0 -> Point.Field.of("f" + number, random.nextDouble());
      case 1 ->
          Point.Field.ofInteger(
              "f" + number, random.nextBoolean() ? random.nextLong() : random.nextInt(9));
      default -> Point.Field.of("f" + number, "é".repeat(random.nextInt(3)));
    };
  }

  private static Object valueOf(Point.Field field) {
    if (field.text() != null) {
      return field.text();
    }
    return field.integer() == null ? (Object) field.number() : (Object) field.integer();
  }

  /// Returns the stored field values, keyed by measurement and time. Fails if two rows have the
  /// same key.
  private Map<List<Object>, Map<String, Object>> storedPoints() throws IOException {
    var result =
        history
            .queries()
            .sql("SELECT epoch_ms(time), COLUMNS(* EXCLUDE (time))::VARCHAR FROM home");
    Map<List<Object>, Map<String, Object>> points = new HashMap<>();
    for (List<?> row : result.rows()) {
      Map<String, Object> values = new TreeMap<>();
      for (int i = 2; i < row.size(); i++) {
        if (row.get(i) instanceof String text) {
          String name = result.columns().get(i);
          values.put(
              name,
              switch (Integer.parseInt(name.substring(1)) % 3) {
                case 0 -> (Object) Double.valueOf(text);
                case 1 -> (Object) Long.valueOf(text);
                default -> text;
              });
        }
      }
      assertThat(points.put(List.of(row.get(1), row.getFirst()), values)).isNull();
    }
    return points;
  }

  @Test
  void a_home_with_500_field_names_fits_and_its_table_stays_narrow() throws IOException {
    List<Point> points = new ArrayList<>();
    for (int series = 0; series < 3_000; series++) {
      var tags =
          new TreeMap<>(
              Map.of(Rule.MEASUREMENT_TAG, "m" + series % 300, "entity_id", "sensor_" + series));
      points.add(
          new Point(
              nanos(series),
              tags,
              List.of(
                  Point.Field.of("value", series),
                  Point.Field.of("n" + series % 250, 1),
                  Point.Field.of("s" + series % 250, "on"))));
    }
    WriteCheck check = history.checkWrite("home", false);
    assertThat(points).allMatch(point -> check.check(point) == null);

    write(points);

    assertThat(rejected).isEmpty();
    assertThat(sql("SELECT count(*), count(n249), count(s249) FROM home"))
        .isEqualTo("[[3000, 12, 12]]");
    assertThat(history.queries().sql("FROM relais.points_1 LIMIT 1").columns())
        .hasSize(3 + Tables.DATABASE_COLUMNS + 3);
  }

  @Test
  void a_float_turns_a_field_of_integers_into_floats() throws IOException {
    write(List.of(wide(0, 1), point(0, "a", Point.Field.ofInteger("late", 7))));
    assertThat(sql("SELECT sum(late), typeof(max(late)) FROM home")).isEqualTo("[[7, BIGINT]]");

    write(List.of(point(0, "b", Point.Field.of("late", 2))));

    assertThat(sql("SELECT sum(late), typeof(max(late)) FROM home")).isEqualTo("[[9.0, DOUBLE]]");
  }

  @Test
  void summaries_include_all_fields_and_a_late_write_never_deletes_one() throws IOException {
    write(IntStream.range(0, 7_200).mapToObj(second -> wide(second * 1_000L, second)).toList());
    maintain();
    assertThat(sql("SELECT count(DISTINCT slot) FROM relais.summaries_1"))
        .isEqualTo("[[%d]]", FIELDS);
    write(List.of(wide(5_000, 1_005)));
    double sum = 7_199 * 7_200 / 2 + 1_000;
    assertThat(List.of(total("f0"), total("f" + (FIELDS - 1)))).containsOnly(sum);

    wall += 40 * DAY;
    history.trustClock();
    maintain();
    assertThat(sql("SELECT count(*) FROM home")).isEqualTo("[[0]]");
    write(List.of(wide(5_000, 0)));

    assertThat(List.of(hasValues(0), hasValues(300_000), hasValues(7_200_000)))
        .containsExactly(true, true, false);
    assertThat(rejected).singleElement().asString().contains("only a summary remains");
    assertThat(List.of(total("f0"), total("f" + (FIELDS - 1)))).containsOnly(sum);
  }

  @Test
  void the_check_refuses_what_the_writer_would_reject() throws IOException {
    limits = new HistorySettings(Duration.ofDays(30), 2, 256 << 20, Duration.ofSeconds(60));
    reopen();
    write(List.of(point(0, "a", Point.Field.of("value", 1))));
    WriteCheck check = history.checkWrite("home", false);

    assertThat(check.check(point(1, "a", Point.Field.ofInteger("value", 2)))).isNull();
    assertThat(check.check(point(1, "a", Point.Field.of("value", "off"))))
        .isEqualTo(
            "field type conflict: input field \"value\" on measurement \"a\" is type string, already exists as type float");
    assertThat(check.hasGrown()).isFalse();
    assertThat(check.check(point(1, "b", Point.Field.of("value", "off")))).isNull();
    assertThat(check.hasGrown()).isTrue();
    assertThat(check.check(point(2, "b", Point.Field.of("value", 1))))
        .contains("already exists as type string");
    assertThat(check.check(point(1, "c", Point.Field.of("value", 1))))
        .contains("telemetry.history.series");
    assertThat(
            check.check(
                point(
                    1,
                    "a",
                    IntStream.range(0, Columns.DATABASE_FIELDS_MAX)
                        .mapToObj(i -> Point.Field.of("f" + i, 1))
                        .toArray(Point.Field[]::new))))
        .contains("2000 field keys");
    assertThat(
            history.checkWrite("home", true).check(point(1, "a", Point.Field.of("value", "off"))))
        .isNull();
  }

  @Test
  void the_writer_stores_all_that_the_check_accepts_in_a_small_heap() throws IOException {
    heapBytes = 1 << 20;
    reopen();
    WriteCheck check = history.checkWrite("home", false);
    List<Point> accepted =
        IntStream.range(0, 1_000)
            .mapToObj(
                i ->
                    point(
                        0,
                        "m" + i,
                        Point.Field.of("n" + i % 40, 1),
                        Point.Field.of("s" + i % 40, "on")))
            .filter(point -> check.check(point) == null)
            .toList();

    write(accepted);

    assertThat(accepted).hasSizeBetween(100, 999);
    assertThat(rejected).isEmpty();
  }

  @Test
  void a_check_that_adds_a_series_does_not_walk_the_stored_series() throws IOException {
    write(inSeries(0, 500));
    long withFew = bytesAllocatedByCheck();

    write(inSeries(500, 5_000));

    assertThat(bytesAllocatedByCheck()).isLessThan(2 * withFew);
  }

  private static List<Point> inSeries(int from, int below) {
    return IntStream.range(from, below)
        .mapToObj(
            i ->
                new Point(
                    nanos(0),
                    new TreeMap<>(Map.of(Rule.MEASUREMENT_TAG, "m", "device", "d" + i)),
                    List.of(Point.Field.of("value", i))))
        .toList();
  }

  private long bytesAllocatedByCheck() throws IOException {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Point point = inSeries(9_000, 9_001).getFirst();
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 3; i++) { // the first check also loads classes
      long before = threads.getCurrentThreadAllocatedBytes();
      String problem = history.checkWrite("home", false).check(point);
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
      assertThat(problem).isNull();
    }
    return least;
  }

  @Test
  void a_field_can_change_its_type_once_its_values_are_deleted() throws IOException {
    write(List.of(point(0, "a", Point.Field.of("value", 1), Point.Field.of("other", 1))));
    Point withString = point(1, "a", Point.Field.of("value", "off"));
    reopen();
    assertThat(history.checkWrite("home", false).check(withString)).contains("type conflict");

    history.delete("home", new Deletion(TagFilter.ALL, "value", START, START + DAY));

    assertThat(history.checkWrite("home", false).check(withString)).isNull();
  }

  @Test
  void an_export_has_each_value_once_and_splits_a_point_that_is_too_long_for_a_line()
      throws IOException {
    String text = "x".repeat(700_000);
    write(
        IntStream.range(0, 40_000)
            .mapToObj(i -> point(i, "small", Point.Field.of("v", i)))
            .toList());
    for (int i = 0; i < 8; i++) {
      write(List.of(point(i, "large", Point.Field.of("a", text), Point.Field.of("b", text))));
    }
    write(List.of(wide(0, 1.5)));

    List<String> lines = exportLines(TagFilter.ALL, 0);

    assertThat(lines).hasSize(40_000 + 16 + 1).doesNotHaveDuplicates();
    assertThat(lines.stream().mapToInt(String::length).max().orElseThrow()).isLessThan(1 << 20);
    assertThat(lines.stream().filter(line -> line.startsWith("wide ")))
        .singleElement()
        .satisfies(line -> assertThat(line.split("=1.5", -1)).hasSize(FIELDS + 1));
    assertThat(
            exportLines(
                new TagFilter(Map.of(Rule.MEASUREMENT_TAG, Set.of("small"))), START + 39_999))
        .containsExactly("small v=39999.0 " + nanos(39_999));
  }

  @Test
  void an_export_warns_of_points_that_remain_only_as_summaries() throws IOException {
    write(List.of(point(0, "a", Point.Field.of("v", 1))));
    for (int day = 0; day < 40; day++) {
      wall += DAY;
      write(List.of(point(wall - START, "a", Point.Field.of("v", 2))));
      maintain();
    }

    try (Queries.Export export =
        history.queries().exportLines("home", TagFilter.ALL, 0, Deletion.END_MILLIS, false)) {
      assertThat(export.warning())
          .startsWith("The export lacks the values from 2027-01-01T00:00:00Z to");
    }
  }

  private List<String> exportLines(TagFilter tags, long fromMillis) throws IOException {
    try (Queries.Export export =
        history.queries().exportLines("home", tags, fromMillis, Deletion.END_MILLIS, false)) {
      assertThat(export.warning()).isNull();
      List<String> lines = Files.readAllLines(export.file());
      assertThat(lines).startsWith("# DDL", "# DML", "# CONTEXT-DATABASE:home");
      return lines.subList(3, lines.size());
    }
  }

  private static long nanos(long millis) {
    return (START + millis) * 1_000_000;
  }

  @Test
  void a_long_query_for_few_series_has_the_full_chunks_sorted_and_no_value_changes(
      @TempDir Path crashed) throws IOException {
    write(List.of(wide(0, 1)));
    for (int first = 0; first < MeasurementWriter.CHUNK_ROWS + 5_000; first += 5_000) {
      write(
          IntStream.range(first, first + 5_000)
              .mapToObj(
                  i ->
                      point(
                          i,
                          "m" + i % 20,
                          Point.Field.of("f0", i),
                          Point.Field.of("state", "s" + i)))
              .toList());
      maintain();
    }
    String checksum =
        "SELECT count(*), sum(f20), count(*) FILTER (state = 's' || f0::BIGINT AND _measurement = 'm' || f0::BIGINT % 20), sum(epoch_ms(time) % 1000 * f0) FROM home";
    String firstRows =
        "SELECT count(DISTINCT _measurement) FROM (FROM home LIMIT 5000 OFFSET 9000)";
    String before = sql(checksum);
    List<Series.Value> latest = latest();
    assertThat(count("m3", DAY)).isEqualTo(10_250L);
    maintain();
    assertThat(sql(firstRows)).isEqualTo("[[20]]");

    assertThat(count("m3", 7 * DAY)).isEqualTo(10_250L);
    assertThat(history.maintainOnce()).isFalse();
    history.lend(
        files -> {
          for (Path file : files) {
            Files.copy(file, crashed.resolve(file.getFileName()));
          }
        });

    assertThat(sql(firstRows)).isEqualTo("[[1]]");
    assertThat(sql(checksum)).isEqualTo(before);
    folder = crashed;
    reopen();
    assertThat(sql(checksum)).isEqualTo(before);
    assertThat(latest()).isEqualTo(latest);
    write(List.of(point(3, "m3", Point.Field.of("f1", 1))));
    assertThat(count("m3", 7 * DAY)).isEqualTo(10_250L);
    assertThat(sql("SELECT f0, state FROM home WHERE f1 = 1 AND _measurement = 'm3'"))
        .isEqualTo("[[3.0, s3]]");
  }

  private boolean hasValues(long millis) throws IOException {
    return history
        .read(
            snapshot -> {
              Measurement only = snapshot.measurementsOf("home").getFirst();
              List<List<Series>> all = List.of(List.copyOf(only.series().values()));
              return snapshot.hasValues(
                  new Scan(only, all, nanos(millis), nanos(millis), null, new ValueBudget(0)),
                  only.columns(Column.Kind.NUMBER));
            })
        .orElseThrow();
  }

  private Object count(String name, long millis) throws IOException {
    List<Object> counts = new ArrayList<>();
    history.read(
        snapshot -> {
          Measurement measurement =
              snapshot.measurementsOf("home").stream()
                  .filter(candidate -> candidate.name().equals(name))
                  .findAny()
                  .orElseThrow();
          snapshot.aggregate(
              new Scan(
                  measurement,
                  List.of(List.copyOf(measurement.series().values())),
                  nanos(0),
                  nanos(millis),
                  null,
                  new ValueBudget(100)),
              new long[] {0},
              measurement.columns(Column.Kind.TEXT).getFirst(),
              List.of(new Aggregate(Aggregate.Kind.COUNT, 0)),
              (_, _, values) -> counts.add(values[0]));
          return true;
        });
    return counts.getFirst();
  }

  private static Point point(long millis, String measurement, Point.Field... fields) {
    return new Point(
        nanos(millis), new TreeMap<>(Map.of(Rule.MEASUREMENT_TAG, measurement)), List.of(fields));
  }

  private static Point wide(long millis, double value) {
    return point(
        millis,
        "wide",
        IntStream.range(0, FIELDS)
            .mapToObj(i -> Point.Field.of("f" + i, value))
            .toArray(Point.Field[]::new));
  }

  private void write(List<Point> points) throws IOException {
    history.write(
        new StreamBatch("home", 7, offset, ++offset, wall, wall, points, List.of(), true, false),
        (_, reason) -> rejected.add(reason));
  }

  private void maintain() throws IOException {
    while (!history.maintainOnce()) {
      wall += 1_000;
    }
  }

  private void reopen() {
    close();
    open();
  }

  private Object total(String field) throws IOException {
    return history
        .queries()
        .curves(new Query("home", field, TagFilter.ALL, START, START + DAY, "sum", DAY))
        .series()
        .getFirst()
        .points()
        .getFirst()
        .get(1);
  }

  private String sql(String sql) throws IOException {
    return history.queries().sql(sql).rows().toString();
  }

  private List<Series.Value> latest() throws IOException {
    return history.queries().measurements().getFirst().series().values().stream()
        .flatMap(series -> series.latest().stream())
        .toList();
  }
}
