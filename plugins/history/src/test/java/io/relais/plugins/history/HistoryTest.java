package io.relais.plugins.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.table.Tables;
import io.relais.plugins.history.write.MeasurementWriter;
import io.relais.rules.history.Coverage;
import io.relais.rules.history.Curves;
import io.relais.rules.history.ExportFormat;
import io.relais.rules.history.History;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Query;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Rows;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Point;
import io.relais.storage.Message;
import io.relais.storage.StreamBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryTest {
  private static final long DAY = 86_400_000;
  private static final long START = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

  @TempDir Path folder;
  private final List<String> rejected = new ArrayList<>();
  private HistorySettings limits =
      new HistorySettings(Duration.ofDays(30), 10_000, 256 << 20, Duration.ofSeconds(60));
  private long wall = START + DAY;
  private long steady;
  private long spareBytes = Long.MAX_VALUE;
  private long offset;
  private DuckHistory history;

  @BeforeEach
  void open() {
    history =
        new DuckHistory(
            folder,
            limits,
            () -> spareBytes,
            1L << 30,
            new RetentionClock(() -> wall, () -> steady));
    history.change(limits, List.of(Rule.of("plant", "plant/{site}", Rule.HISTORY)));
  }

  @AfterEach
  void close() {
    history.close();
  }

  private void reopen() {
    close();
    open();
  }

  /// @param fields alternating field names and values
  private static Point point(long millis, String site, Object... fields) {
    List<Point.Field> all = new ArrayList<>();
    for (int i = 0; i < fields.length; i += 2) {
      String name = (String) fields[i];
      all.add(
          fields[i + 1] instanceof Number number
              ? Point.Field.of(name, number.doubleValue())
              : Point.Field.of(name, (String) fields[i + 1]));
    }
    return new Point((START + millis) * 1_000_000, new TreeMap<>(Map.of("site", site)), all);
  }

  private void write(Point... points) throws IOException {
    write(List.of(points));
  }

  private void write(List<Point> points) throws IOException {
    history.write(
        new StreamBatch("plant", 7, offset, offset + points.size(), wall, wall, points, List.of()),
        (count, reason) -> rejected.addAll(Collections.nCopies(count, reason)));
    offset += points.size();
    history.maintain();
  }

  private static TagFilter site(String site) {
    return new TagFilter(Map.of("site", Set.of(site)));
  }

  private static Query query(@Nullable String field, String aggregate) {
    return new Query("plant", field, TagFilter.ALL, START, START + 99 * DAY, aggregate, DAY);
  }

  private List<Object> values(String field, String aggregate) throws IOException {
    return history.queries().curves(query(field, aggregate)).series().stream()
        .flatMap(curve -> curve.points().stream())
        .map(List::getLast)
        .toList();
  }

  private String sql(String sql) throws IOException {
    return history.queries().sql(sql).rows().toString();
  }

  private List<Series.Value> latest() throws IOException {
    return history.queries().measurements().stream()
        .flatMap(measurement -> measurement.series().values().stream())
        .flatMap(series -> series.latest().stream())
        .toList();
  }

  @Test
  void a_measurement_is_a_table_that_survives_a_restart_with_its_offset() throws IOException {
    write(point(1, "lyon", "t", 21.5), point(2_000, "oslo", "t", 3, "door", "open"));

    reopen();

    assertThat(history.queries().sql("FROM plant; -- all").columns())
        .containsExactly("time", "site", "t", "door");
    assertThat(sql("SELECT * FROM plant ORDER BY time"))
        .isEqualTo(
            "[[2027-01-01T00:00:00.001Z, lyon, 21.5, null], [2027-01-01T00:00:02Z, oslo, 3.0, open]]");
    assertThat(
            sql(
                "SELECT time_bucket(INTERVAL 1 hour, time), count(*), max(t) || ' C' FROM plant WHERE time > now() - INTERVAL 100 years AND time > current_timestamp - INTERVAL 100 years GROUP BY 1"))
        .isEqualTo("[[2027-01-01T00:00:00Z, 2, 21.5 C]]");
    assertThat(history.offset("plant", 7)).isEqualTo(2);
    assertThat(history.offset("plant", 8)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void summaries_give_the_same_results_as_points_written_in_any_order(boolean isSmall)
      throws IOException {
    history.expectSmall(isSmall ? Set.of("plant") : Set.of());
    var random = new Random(1);
    List<Point> all = new ArrayList<>();
    for (int i = 0; i < 2.3 * MeasurementWriter.CHUNK_ROWS; i++) {
      all.add(point(i * 100L, i % 300 == 0 ? "rare" : "s" + i % 3, "t", random.nextInt(9) - 4));
    }
    List<Point> arriving = new ArrayList<>(all);
    Collections.shuffle(arriving, random);
    for (int at = 0; at < all.size(); at += 50_000) {
      write(arriving.subList(at, Math.min(all.size(), at + 50_000)));
    }
    List<Series.Value> before = latest();

    reopen();

    assertThat(latest()).hasSize(4).isEqualTo(before);
    assertThat(sql("SELECT chunk FROM relais.measurements")).isEqualTo(isSmall ? "[[9]]" : "[[2]]");
    for (String site : List.of("s1", "rare")) {
      long from = START + 60_000 + random.nextInt(1_000_000);
      long below = from + 40_000_123;
      Map<Long, List<Double>> steps = new TreeMap<>();
      for (Point point : all) {
        long millis = point.timeNanos() / 1_000_000;
        if (point.tags().containsValue(site) && millis >= from && millis < below) {
          steps
              .computeIfAbsent(millis / 300_000 * 300_000, _ -> new ArrayList<>())
              .add(point.fields().getFirst().number());
        }
      }
      for (String aggregate : List.of("mean", "min", "max", "sum", "count", "last")) {
        Curves found =
            history
                .queries()
                .curves(new Query("plant", "t", site(site), from, below, aggregate, 300_000));
        assertThat(found.series().getFirst().points())
            .as("%s of %s", aggregate, site)
            .isEqualTo(
                steps.entrySet().stream()
                    .map(
                        step ->
                            List.<Object>of(step.getKey(), aggregated(aggregate, step.getValue())))
                    .toList());
      }
    }
    assertThat(history.queries().curves(query("t", "none")).truncated()).isTrue();
  }

  private static double aggregated(String aggregate, List<Double> values) {
    var all = values.stream().mapToDouble(value -> value).summaryStatistics();
    return switch (aggregate) {
      case "mean" -> all.getAverage();
      case "min" -> all.getMin();
      case "max" -> all.getMax();
      case "sum" -> all.getSum();
      case "count" -> (double) all.getCount();
      default -> values.getLast();
    };
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_field_that_changes_its_type_loses_nothing(boolean isSmall) throws IOException {
    history.expectSmall(isSmall ? Set.of("plant") : Set.of());
    write(point(1, "a", "t", "unavailable"), point(2, "a", "t", 20), point(3, "a", "t", 30));

    assertThat(values("t", "none")).containsExactly("unavailable", 20.0, 30.0);
    assertThat(values("t", "mean")).containsExactly(25.0);
    assertThat(values("t", "p90")).containsExactly(29.0);
    assertThat(values("t", "last")).containsExactly(30.0);
    assertThat(values("other", "mean")).isEmpty();
    assertThat(sql("SELECT max(t_text), max(t) FROM plant")).isEqualTo("[[unavailable, 30.0]]");
    assertThat(rejected).isEmpty();
  }

  @Test
  void names_and_values_from_payloads_cannot_break_the_tables() throws IOException {
    List<String> names =
        List.of(
            "time", "site", "T", "t", "c1", "series", "\"; DROP TABLE x; --", "'?%s$1", "é😀", "*");
    for (String name : names) {
      write(
          new Point(
              START * 1_000_000,
              new TreeMap<>(Map.of(name, name)),
              List.of(Point.Field.of(name, 1))));
    }
    write(point(1, "a", "huge", 1e308), point(2, "a", "huge", 1e308));

    reopen();

    for (String name : names) {
      assertThat(values(name, "sum")).as(name).containsExactly(1.0);
    }
    assertThat(values("huge", "sum")).isEmpty();
    Rows rows = history.queries().sql("FROM plant");
    assertThat(rows.rows())
        .hasSize(12)
        .allSatisfy(row -> assertThat(row).filteredOn(Objects::nonNull).hasSize(3));
  }

  @Test
  void series_and_fields_beyond_the_limits_are_counted_and_block_nothing() throws IOException {
    write(IntStream.range(0, 10_005).mapToObj(i -> point(i, "s" + i, "t", i)).toList());
    write(IntStream.range(0, 203).mapToObj(i -> point(i, "s0", "t", 0, "f" + i, 1)).toList());

    assertThat(rejected)
        .filteredOn(reason -> reason.contains("telemetry.history.series"))
        .hasSize(5);
    assertThat(rejected).filteredOn(reason -> reason.contains("too many fields")).hasSize(4);
    assertThat(sql("SELECT count(t), count(DISTINCT site) FROM plant"))
        .isEqualTo("[[10203, 10000]]");
    history.change(
        limits, List.of(Rule.of("plant", "a", Rule.HISTORY), Rule.of("home", "b", Rule.HISTORY)));
    history.write(
        new StreamBatch("home", 8, 0, 1, wall, wall, List.of(point(1, "a", "t", 1)), List.of()),
        (_, _) -> {});
    assertThat(sql("SELECT count(*) FROM home"))
        .as("a small neighbor still has room")
        .isEqualTo("[[1]]");
    Curves curves = history.queries().curves(query("t", "mean"));
    assertThat(curves.series()).hasSize(100);
    assertThat(curves.truncated()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void points_series_and_fields_expire_but_not_because_the_clock_jumps(boolean isSmall)
      throws IOException {
    history.expectSmall(isSmall ? Set.of("plant") : Set.of());
    write(
        point(0, "old", "gone", 1),
        point(0, "a", "t", 1),
        point(20 * DAY, "a", "t", 2),
        point(-40 * DAY, "a", "t", 0));

    wall += 3_000 * DAY;
    history.maintain();
    assertThat(values("t", "none")).containsExactly(1.0, 2.0);
    wall = START + 31 * DAY;
    steady = 30 * DAY;
    history.maintain();
    write(point(30 * DAY, "a", "fresh", "x"));
    reopen();

    assertThat(sql("SELECT * EXCLUDE time FROM plant ORDER BY time"))
        .isEqualTo("[[a, 2.0, null], [a, null, x]]");
    assertThat(latest()).hasSize(2);
    assertThat(rejected).singleElement().asString().contains("older than the retention");
  }

  @Test
  void deleting_keeps_other_series_and_the_offset() throws IOException {
    write(point(1, "a", "t", 1), point(2, "b", "t", 2));

    assertThat(history.queries().delete("plant", site("a"))).isOne();
    assertThat(values("t", "none")).containsExactly(2.0);
    assertThat(history.queries().delete("plant", TagFilter.ALL)).isOne();
    reopen();

    assertThat(history.queries().measurements()).isEmpty();
    assertThat(history.offset("plant", 7)).isEqualTo(2);
    write(point(3, "a", "t", 3));
    assertThat(values("t", "none")).containsExactly(3.0);
  }

  @Test
  void sql_changes_nothing_and_reads_neither_files_nor_settings() throws IOException {
    write(point(1, "a", "t", 1));
    Path secret = Files.writeString(folder.resolve("secret.csv"), "a\n1\n");

    for (String sql :
        List.of(
            "DELETE FROM relais.points_1",
            "COMMIT; DELETE FROM relais.points_1",
            "SELECT 1; SELECT 2",
            "SET threads = 9",
            "CHECKPOINT",
            "FROM checkpoint()",
            "FROM enable_logging()",
            "FROM query('FROM checkpoint()')",
            "FROM '" + secret + "'",
            "FROM read_blob('" + folder + "/history.duckdb')",
            "COPY plant TO 'x.csv'",
            "ATTACH 'x'",
            "INSTALL httpfs",
            "SELECT current_setting('temp_directory')",
            "FROM pg_settings",
            "SELECT repeat('x', 2000000000)",
            "WITH d AS (DELETE FROM relais.points_1 RETURNING *) FROM d",
            "SELEC",
            "SHOW temp_directory",
            "SELECT '1'::JSON::VARIANT",
            "SELECT 'a'.replace('a', 'aa')",
            "SELECT " + "nullif(".repeat(30) + "1" + ", 2)".repeat(30),
            IntStream.range(0, 30)
                .mapToObj(i -> ", a%d + a%d AS a%d".formatted(i, i, i + 1))
                .collect(Collectors.joining("", "SELECT 1 AS a0", "")),
            "SELECT " + "(".repeat(9_000))) {
      assertThatThrownBy(() -> sql(sql), "%s", sql).isInstanceOf(QueryException.class);
      assertThatThrownBy(() -> history.queries().export(sql, ExportFormat.CSV), "%s", sql)
          .isInstanceOf(QueryException.class);
    }

    assertThat(sql("SELECT count(*) FROM plant, range(3)")).isEqualTo("[[3]]");
    assertThat(history.queries().sql("SELECT '" + "x".repeat(9_000) + "' FROM range(5000)"))
        .matches(Rows::truncated)
        .matches(found -> found.rows().size() < 1_000);
    assertThat(
            sql(
                """
    WITH hours AS (SELECT date_trunc('hour', time) AS h, site, round(avg(t), 1) AS t FROM plant
      WHERE site LIKE 'a%' AND site IN ('a', 'b') AND time BETWEEN DATE '2020-01-01' AND TIMESTAMP '2030-01-01' GROUP BY ALL)
    SELECT extract(year FROM h), coalesce(t - lag(t) OVER (PARTITION BY site ORDER BY h), -t)::DECIMAL(4, 1) FROM hours
    """))
        .isEqualTo("[[2027, -1.0]]");
    assertThat(sql("SHOW TABLES")).isEqualTo("[[plant]]");
    assertThat(history.queries().sql("FROM range(1000000000)").truncated()).isTrue();
  }

  @Test
  void a_query_is_aborted_at_its_limits_and_the_history_keeps_working() throws IOException {
    write(point(1, "a", "t", 1));
    assertThatThrownBy(() -> sql("SELECT median(range) FROM range(1000000000)"))
        .hasMessageContaining("Out of Memory");
    limits =
        new HistorySettings(limits.retention(), 10, limits.memoryBytes(), Duration.ofSeconds(1));
    reopen();

    assertThatThrownBy(() -> sql("SELECT sum(hash(range)) FROM range(1000000000000000)"))
        .hasMessageContaining("query-timeout");
    write(point(2, "a", "t", 2));

    assertThat(history.offset("plant", 7)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("modules")
  void exports_have_time_tags_and_fields_and_leave_no_file(boolean isSmall)
      throws IOException, SQLException {
    history.expectSmall(isSmall ? Set.of("plant") : Set.of());
    write(point(1, "a,b", "t", 1), point(2, "a,b", "t", 2));

    try (var csv = history.queries().export(query("t", "mean"), ExportFormat.CSV, false, null)) {
      assertThat(csv.file()).hasContent("time,site,t\n2027-01-01T00:00:00Z,\"a,b\",1.5");
    }
    try (var parquet =
            history.queries().export(query(null, "none"), ExportFormat.PARQUET, false, null);
        Database other = Database.open(null, List.of(folder), 64 << 20)) {
      List<Double> found = new ArrayList<>();
      other.each(
          "SELECT t FROM read_parquet(?)",
          row -> found.add(row.getDouble(1)),
          parquet.file().toString());
      assertThat(found).containsExactly(1.0, 2.0);
    }
    spareBytes = 1 << 20;
    // enough repetitions to hit a deadlock in the cancellation, if there is one
    for (int i = 0; i < 100; i++) {
      assertThatThrownBy(() -> history.queries().export("FROM range(1000000000)", ExportFormat.CSV))
          .hasMessageContaining("export is larger");
    }
    assertThat(folder.resolve("export")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3 * 4096})
  void a_damaged_file_is_set_aside_at_the_second_failure_and_the_gap_is_reported(int damagedFrom)
      throws IOException {
    write(point(1, "a", "t", 1));
    close();
    byte[] bytes = Files.readAllBytes(folder.resolve("history.duckdb"));
    Arrays.fill(bytes, damagedFrom, bytes.length, (byte) 0x55);
    Files.write(folder.resolve("history.duckdb"), bytes);
    open();

    assertThatThrownBy(history::maintain).isInstanceOf(IOException.class);
    assertThat(history.damaged()).isEmpty();
    assertThatThrownBy(history::maintain).isInstanceOf(IOException.class);
    write(point(2, "a", "t", 2));

    assertThat(history.damaged().getFirst().resolve("history.duckdb")).hasBinaryContent(bytes);
    assertThat(values("t", "none")).containsExactly(2.0);
    assertThat(history.queries().curves(query("t", "none")).gaps())
        .containsExactly(new Curves.Gap(START, wall));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_later_gap_is_reported_only_if_points_were_older_than_their_messages(boolean isOlder)
      throws IOException {
    write(point(isOlder ? 1 : DAY, "a", "t", 1));
    wall += DAY;
    write(point(2 * DAY, "a", "t", 2));
    offset += 5;
    wall += DAY;
    write(point(3 * DAY, "a", "t", 3));
    reopen();

    long below = START + DAY + 1;
    assertThat(history.describeGaps(_ -> true, 0, below) != null).isEqualTo(isOlder);
    var early = new Query("plant", "t", TagFilter.ALL, START, below, "none", DAY);
    assertThat(history.queries().curves(early).gaps()).hasSize(isOlder ? 1 : 0);
  }

  @Test
  void a_history_without_marks_inherits_its_offset_once() throws IOException, SQLException {
    write(point(1, "a", "t", 1));
    close();
    try (var connection =
            DriverManager.getConnection("jdbc:duckdb:" + folder.resolve("history.duckdb"));
        var statement = connection.createStatement()) {
      statement.execute("DROP TABLE relais.marks");
    }
    open();
    write(point(2, "a", "t", 2));
    reopen();

    assertThat(history.coverage().marks())
        .containsExactly(new Coverage.Mark("plant", 7, 1, Coverage.Mark.Kind.INHERITED, 0));
  }

  @Test
  void the_latest_strings_are_read_whole_up_to_a_number_of_characters() throws IOException {
    String a = "a".repeat(3_000);
    String b = "b".repeat(3_000);
    write(point(1, "a", "s", "c".repeat(3_000)), point(2, "a", "s", a), point(1, "b", "s", b));
    Measurement plant = history.queries().measurements().getFirst();
    List<Series> series = List.copyOf(plant.series().values());

    assertThat(history.queries().exactLatest(plant, series, 6_000))
        .map(values -> values.getFirst().value())
        .containsExactly(a, b);
    assertThat(history.queries().exactLatest(plant, series, 5_999)).isNull();
  }

  @Test
  void a_dropped_measurement_leaves_marks_and_its_stream_resumes_without_a_gap()
      throws IOException {
    write(point(1, "a", "t", 1), point(2, "a", "t", 2));
    history.change(limits, List.of());
    history.queries().delete("plant", TagFilter.ALL);
    history.maintain();
    reopen();

    assertThat(history.coverage().parts()).isEmpty();
    assertThat(history.coverage().marks())
        .map(mark -> mark.kind() + " " + mark.stream() + " " + mark.offset())
        .containsExactlyInAnyOrder("DELETED 7 2", "EMPTIED 7 2");
    assertThat(history.offset("plant", 7)).isEqualTo(2);
    write(point(3, "a", "t", 3));
    assertThat(history.describeGaps(_ -> true, 0, Long.MAX_VALUE)).isNull();
  }

  @Test
  void a_rule_that_is_created_again_leaves_a_mark_of_its_earlier_stream() throws IOException {
    write(point(1, "a", "t", 1));

    history.write(
        new StreamBatch("plant", 8, 0, 1, wall, wall, List.of(), List.of()), (_, _) -> {});

    assertThat(history.coverage().marks())
        .containsExactly(new Coverage.Mark("plant", 7, 1, Coverage.Mark.Kind.ENDED, 0));
  }

  @Test
  void a_write_that_fails_halfway_leaves_nothing() throws IOException {
    write(point(1, "a", "t", 1));
    close();

    try (Database database = Database.open(folder.resolve("history.duckdb"), List.of(), 64 << 20)) {
      database.run("ALTER TABLE relais.gaps ADD COLUMN obstacle INTEGER");
    } catch (SQLException e) {
      throw new IOException(e);
    }
    open();
    // Skip message offsets, so that the write records the missed messages in `relais.gaps`. That
    // insert fails after the points have been written.
    offset += 5;
    assertThatThrownBy(
            () -> write(IntStream.range(0, 5_000).mapToObj(i -> point(i, "b", "t", 2)).toList()))
        .isInstanceOf(IOException.class);

    assertThat(sql("SELECT count(*) FROM relais.points_1")).isEqualTo("[[1]]");
    assertThat(latest()).hasSize(1);
    assertThat(history.offset("plant", 7)).isOne();
  }

  @Test
  void without_a_rule_no_database_is_created() throws IOException {
    history.change(limits, List.of());

    history.maintain();

    assertThat(values("t", "mean")).isEmpty();
    assertThat(history.queries().measurements()).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  /// Writes a reading that has no time of its own.
  private void writeArrival(String site, Object value) throws IOException {
    Point point = point(0, site, "t", value);
    List<Point> points =
        List.of(new Point(Arrival.nanosOf(wall, offset), point.tags(), point.fields()));
    var stored = new StreamBlock.Entry(offset, wall, Message.of("plant/a", new byte[0], 0, false));
    var entry =
        new StreamBatch.Recorded(stored, new NamedFilter("plant/{site}"), points, 0, List.of());
    history.write(
        new StreamBatch("plant", 7, offset, ++offset, wall, wall, points, List.of(entry)),
        (_, reason) -> rejected.add(reason));
  }

  @ParameterizedTest
  @ValueSource(longs = {30_000, 3_600_000})
  void the_last_arrival_is_the_latest_value_after_the_clock_is_set_back(long stepMillis)
      throws IOException {
    writeArrival("a", 1);
    writeArrival("b", 2);
    wall -= stepMillis;

    writeArrival("a", 3);
    assertThat(latest()).extracting(Series.Value::number).containsExactly(3.0, 2.0);
    reopen();
    writeArrival("b", 4);
    wall += 1_000;
    writeArrival("a", 5);
    reopen();

    assertThat(latest()).extracting(Series.Value::number).containsExactly(5.0, 4.0);
    assertThat(sql("SELECT count(*) FROM plant")).isEqualTo("[[5]]");
  }

  @Test
  void a_string_replaces_a_number_as_the_latest_value_after_the_clock_is_set_back()
      throws IOException {
    writeArrival("a", -18);
    wall -= 3_600_000;

    writeArrival("a", "Out of range");
    reopen();

    assertThat(latest()).extracting(Series.Value::text).containsExactly("Out of range");
  }

  @Test
  void a_point_from_the_future_does_not_stay_the_latest() throws IOException {
    write(point(DAY + DAY / 2, "a", "t", 1), point(DAY - 1, "a", "t", 2), point(5, "a", "t", 3));
    assertThat(latest()).extracting(Series.Value::number).containsExactly(2.0);

    wall += 30 * DAY + 60_000;
    steady = 30 * DAY;
    history.maintain();
    reopen();

    assertThat(sql("SELECT t FROM plant")).as("it is within the retention").isEqualTo("[[1.0]]");
    assertThat(latest()).extracting(Series.Value::number).containsExactly(1.0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void summaries_serve_queries_after_their_points_have_expired(boolean isSmall) throws IOException {
    history.expectSmall(isSmall ? Set.of("plant") : Set.of());
    var rule =
        new Rule(
            "plant",
            "plant/{site}",
            List.of(Rule.HISTORY),
            Duration.ofDays(2),
            List.of(),
            false,
            null,
            null,
            List.of(),
            Layout.of(Format.AUTO, null, null),
            Duration.ofDays(50),
            null,
            null,
            List.of(),
            null);
    history.change(limits, List.of(rule));
    write(
        point(1, "a", "n", 10),
        point(2, "a", "n", 14),
        point(3, "a", "n", 3),
        point(DAY, "a", "n", 5));

    wall += 10 * DAY;
    steady += 10 * DAY;
    write(point(11 * DAY, "a", "n", 6));

    assertThat(sql("SELECT n FROM plant")).isEqualTo("[[6.0]]");
    assertThat(values("n", "mean")).containsExactly(9.0, 5.0, 6.0);
    assertThat(values("n", "increase")).containsExactly(7.0, 2.0, 1.0);
    wall += 45 * DAY;
    steady += 45 * DAY;
    history.maintain();
    assertThat(values("n", "max")).containsExactly(6.0);
  }

  @Test
  void small_measurements_share_tables_and_keep_their_own_types_values_and_offsets()
      throws Exception {
    List<String> names = IntStream.rangeClosed(0, Tables.SHARING).mapToObj(i -> "d" + i).toList();
    history.expectSmall(Set.copyOf(names));
    history.change(limits, names.stream().map(name -> Rule.of(name, name, Rule.HISTORY)).toList());
    List<History.Write> all = new ArrayList<>();
    for (String name : names) {
      int i = all.size();
      all.add(
          new History.Write(
              new StreamBatch(
                  name,
                  7,
                  0,
                  i + 1,
                  wall,
                  wall,
                  List.of(point(1, "lyon", "v" + i, i % 2 == 0 ? (Object) i : name)),
                  List.of()),
              (_, reason) -> rejected.add(reason)));
    }
    history.write(all);
    history.queries().delete("d0", TagFilter.ALL);
    reopen();

    assertThat(rejected).isEmpty();
    assertThat(latest()).hasSize(Tables.SHARING);
    assertThat(sql("SELECT v1, v2, v64 FROM d1, d2, d64")).isEqualTo("[[d1, 2.0, 64.0]]");
    assertThat(history.offset("d2", 7)).isEqualTo(3);
  }

  @Test
  void the_history_does_not_wait_for_the_space_that_its_own_backlog_occupies() throws IOException {
    spareBytes = 40 << 20;
    history.setBacklogBytes(() -> 80 << 20);
    assertThatThrownBy(() -> write(point(0, "a", "t", 1))).hasMessageContaining("nearly full");

    history.setBacklogBytes(() -> 160 << 20);
    write(point(0, "a", "t", 1));

    spareBytes = 20 << 20;
    assertThatThrownBy(() -> write(point(1, "a", "t", 2))).hasMessageContaining("nearly full");
  }
}
