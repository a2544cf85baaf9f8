package io.relais.plugins.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.history.retention.RetentionClock;
import io.relais.rules.history.Curves;
import io.relais.rules.history.Query;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A history on disk for tests, with the single data rule `meter`, and with clocks that the test
/// sets.
public final class MeterHistory implements AutoCloseable {
  public static final String NAME = "meter";
  public static final long MINUTE = 60_000;
  public static final long HOUR = 60 * MINUTE;
  public static final long DAY = 24 * HOUR;
  public static final long YEAR = 365 * DAY;
  public static final long START = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

  private static final HistorySettings SETTINGS =
      new HistorySettings(Duration.ofDays(30), 10_000, 256 << 20, Duration.ofSeconds(60));

  final Path folder;
  final List<String> rejected = new ArrayList<>();
  public DuckHistory history;

  /// The true time.
  long now = START;

  /// How far the system clock is ahead of the true time, in milliseconds.
  long clockError;

  long offset;
  boolean isSmall;
  boolean keepsOldFormat;

  /// The amount by which the monotonic clock advances each time the history reads it.
  long tick;

  private long steady;
  private Rule rule = rule(20 * YEAR, 0);

  public MeterHistory(Path folder) {
    this.folder = folder;
    history = create();
  }

  private DuckHistory create() {
    var created =
        new DuckHistory(
            folder,
            SETTINGS,
            () -> Long.MAX_VALUE,
            1L << 30,
            new RetentionClock(() -> now + clockError, () -> steady += tick));
    created.expectSmall(isSmall ? Set.of(NAME) : Set.of());
    created.keepOldFormatWhile(() -> keepsOldFormat);
    created.change(SETTINGS, List.of(rule));
    return created;
  }

  private static Rule rule(long pointMillis, long summaryMillis) {
    return new Rule(
        NAME,
        "meter/{site}",
        List.of(Rule.HISTORY),
        Duration.ofMillis(pointMillis),
        List.of(),
        false,
        null,
        null,
        List.of(),
        Layout.of(Format.AUTO, null, null),
        summaryMillis == 0 ? null : Duration.ofMillis(summaryMillis),
        null,
        null,
        List.of(),
        null);
  }

  /// Changes the retention of the data rule.
  ///
  /// @param summaryMillis the retention of the 15-minute aggregates, or 0 if they expire together
  ///   with their points
  public void setRetention(long pointMillis, long summaryMillis) {
    rule = rule(pointMillis, summaryMillis);
    history.change(SETTINGS, List.of(rule));
  }

  void start() {
    history = create();
  }

  void restart() {
    close();
    start();
  }

  /// Stops without the checkpoint of a clean stop, so that the write-ahead log remains.
  void cutPower() throws IOException {
    Map<Path, byte[]> files = files();
    close();
    restore(files);
  }

  Map<Path, byte[]> files() throws IOException {
    Map<Path, byte[]> contents = new TreeMap<>();
    history.lend(
        files -> {
          for (Path file : files) {
            contents.put(file, Files.readAllBytes(file));
          }
        });
    return contents;
  }

  void restore(Map<Path, byte[]> files) throws IOException {
    Files.deleteIfExists(file());
    Files.deleteIfExists(log());
    for (var file : files.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
  }

  Path file() {
    return folder.resolve("history.duckdb");
  }

  Path log() {
    return folder.resolve("history.duckdb.wal");
  }

  List<String> folders() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isDirectory).map(file -> file.getFileName().toString()).toList();
    }
  }

  /// Lets time pass while the node runs, and finishes all maintenance.
  public void run(long millis) throws IOException {
    now += millis;
    steady += millis;
    for (int turns = 0; !history.maintainOnce(); turns++) {
      assertThat(turns).as("turns of maintenance").isLessThan(1_000);
    }
  }

  static Point point(long millis, String site, String field, double value) {
    return point(millis, site, List.of(Point.Field.of(field, value)));
  }

  public static Point point(long millis, String site, List<Point.Field> fields) {
    return new Point(millis * 1_000_000, new TreeMap<>(Map.of("site", site)), fields);
  }

  /// Returns a batch with the given points and the next message offset.
  StreamBatch batch(List<Point> points) {
    long arrival = now + clockError;
    return new StreamBatch(NAME, 7, offset, ++offset, arrival, arrival, points, List.of());
  }

  public void write(List<Point> points) throws IOException {
    history.write(batch(points), (_, reason) -> rejected.add(reason));
  }

  /// Writes readings of `kwh` at the site `home`, at equal intervals.
  public void write(long firstMillis, long intervalMillis, double... values) throws IOException {
    List<Point> points = new ArrayList<>();
    for (double value : values) {
      points.add(point(firstMillis + points.size() * intervalMillis, "home", "kwh", value));
    }
    write(points);
  }

  Curves curves(String aggregate, long stepMillis) throws IOException {
    return history
        .queries()
        .curves(new Query(NAME, "kwh", TagFilter.ALL, 0, START + 50 * YEAR, aggregate, stepMillis));
  }

  List<Object> values(String aggregate, long stepMillis) throws IOException {
    return curves(aggregate, stepMillis).series().stream()
        .flatMap(curve -> curve.points().stream())
        .map(List::getLast)
        .toList();
  }

  long number(String sql) throws IOException {
    return Long.parseLong(String.valueOf(history.queries().sql(sql).rows().getFirst().getFirst()));
  }

  long points() throws IOException {
    return values("none", 1).size();
  }

  @Override
  public void close() {
    history.close();
  }
}
