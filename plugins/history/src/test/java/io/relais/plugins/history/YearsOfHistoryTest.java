package io.relais.plugins.history;

import static io.relais.plugins.history.HistoryModel.QUARTER;
import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.HOUR;
import static io.relais.plugins.history.MeterHistory.MINUTE;
import static io.relais.plugins.history.MeterHistory.NAME;
import static io.relais.plugins.history.MeterHistory.START;
import static io.relais.plugins.history.MeterHistory.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.relais.plugins.history.HistoryModel.CurveId;
import io.relais.plugins.history.HistoryModel.Keep;
import io.relais.plugins.history.file.HistoryCheck;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.Query;
import io.relais.rules.history.TagFilter;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Simulates years of random events in virtual time against a real database file, and compares the
/// query results with those of the [HistoryModel]. `-Drelais.seed=N` sets the first seed, and
/// `-Drelais.seeds=N` sets the number of seeds. With an odd seed, the points are stored in shared
/// tables, as they are for a measurement of a single device.
@Tag("modules")
class YearsOfHistoryTest {
  private static final int EVENTS = 33;
  private static final List<String> SITES = List.of("home", "barn");
  private static final List<String> FIELDS = List.of("kwh", "watts");
  private static final List<String> AGGREGATES =
      List.of("mean", "min", "max", "sum", "count", "last", "none");
  private static final List<Keep> RETENTIONS =
      List.of(
          new Keep(10 * YEAR, 10 * YEAR),
          new Keep(2 * YEAR, 2 * YEAR),
          new Keep(YEAR, 10 * YEAR),
          new Keep(90 * DAY, 3 * YEAR),
          new Keep(30 * DAY, 10 * YEAR));

  private enum Event {
    SLOW_READINGS,
    FAST_READINGS,
    IMPORT,
    REPEATED_IMPORT,
    REPLACEMENT,
    DELETION,
    RETENTION,
    TORN_LOG,
    WRONG_CLOCK,
    BACKUP_OR_RESTORE,
    MONTHS_PASS
  }

  private record Backup(Map<Path, byte[]> files, HistoryModel model) {}

  private final MeterHistory meter;
  private final Random random = new Random(0);
  private final List<Event> events = new ArrayList<>();
  private Keep retention = RETENTIONS.getFirst();
  private HistoryModel model = new HistoryModel(retention);
  private @Nullable Backup backup;
  private double counter = 1_000;

  YearsOfHistoryTest(@TempDir Path folder) {
    meter = new MeterHistory(folder);
  }

  @AfterEach
  void close() {
    meter.close();
  }

  static LongStream seeds() {
    long first = Long.getLong("relais.seed", 1);
    return LongStream.range(first, first + Long.getLong("relais.seeds", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_history_agrees_with_its_model(long seed) throws IOException {
    random.setSeed(seed);
    meter.isSmall = seed % 2 == 1;
    meter.setRetention(retention.points(), retention.summaries());
    meter.restart();

    while (events.size() < EVENTS) {
      List<Event> round = Arrays.asList(Event.values());
      Collections.shuffle(round, random);
      for (Event event : round) {
        events.add(event);
        long touched = applyEvent(event);
        advance(random.nextLong(HOUR, 5 * DAY));
        compareAround(touched);
      }
    }

    meter.restart();
    for (CurveId key : keys()) {
      for (String aggregate : List.of("none", "sum", "increase", Query.TIME_WEIGHTED_MEAN)) {
        compare(key, 0, meter.now + YEAR, aggregate, DAY, null);
      }
    }
    assertThat(meter.now - START).isGreaterThan(3 * YEAR);
    assertThat(meter.rejected).isEmpty();
    assertThat(meter.history.damaged()).isEmpty();
  }

  /// Applies an event to the history and the model.
  ///
  /// @return a timestamp at which the event changed the data
  private long applyEvent(Event event) throws IOException {
    long touched = randomReadingTime();
    switch (event) {
      case SLOW_READINGS -> touched = record(200, 7 * MINUTE);
      case FAST_READINGS -> touched = record(5_500, any(List.of(40L, 4_000L, 14_000L)));
      case IMPORT -> importFrom(touched);
      case REPEATED_IMPORT -> importAgainFrom(touched);
      case REPLACEMENT -> replaceFrom(touched);
      case DELETION -> deleteFrom(touched);
      case RETENTION -> changeRetention();
      case TORN_LOG -> touched = tearLog();
      case WRONG_CLOCK -> touched = startWithWrongClock();
      case BACKUP_OR_RESTORE -> backUpOrRestore();
      case MONTHS_PASS -> advance(random.nextLong(YEAR, 2 * YEAR));
    }
    return touched;
  }

  private void advance(long millis) throws IOException {
    meter.run(millis);
    model.expire(meter.now, meter.now + Math.min(0, meter.clockError));
  }

  /// Generates random readings and adds them to the model. Returns them as points, which the caller
  /// must still write to the history.
  private List<Point> readings(long from, int count, long intervalMillis) {
    List<Point> points = new ArrayList<>();
    for (long time = from; time < from + count * intervalMillis; time += intervalMillis) {
      String site = any(SITES);
      counter = random.nextInt(2_000) == 0 ? 1 : counter + random.nextInt(8) / 4.0;
      List<Point.Field> fields = new ArrayList<>();
      fields.add(Point.Field.of("kwh", random.nextInt(10) == 0 ? 0 : counter));
      if (random.nextInt(4) > 0) {
        fields.add(Point.Field.ofInteger("watts", random.nextInt(2_000) - 100));
      }
      if (isFree(site, time)) {
        for (Point.Field field : fields) {
          model.add(new CurveId(site, field.name()), time, field.number());
        }
        points.add(MeterHistory.point(time, site, fields));
      }
    }
    return points;
  }

  private boolean isFree(String site, long time) {
    return time > model.oldest(meter.now)
        && FIELDS.stream()
            .map(field -> new CurveId(site, field))
            .noneMatch(
                key ->
                    model.curve(key).containsKey(time)
                        || (time < meter.now - DAY && model.hasSummaryAt(key, time)));
  }

  /// Writes `count` readings in two batches, with maintenance in between, and returns the start
  /// time of the readings.
  private long record(int count, long intervalMillis) throws IOException {
    long from = meter.now;
    for (int part : List.of(count - 50, 50)) {
      List<Point> points = readings(meter.now, part, intervalMillis);
      advance(part * intervalMillis);
      meter.write(points);
      advance(any(List.of(0L, HOUR)));
    }
    return from;
  }

  private void importFrom(long from) throws IOException {
    List<Point> points =
        readings(from - 5_001, any(List.of(3, 90)), any(List.of(1_001L, 3 * MINUTE)));
    Collections.shuffle(points, random);
    meter.write(points);
  }

  private void importAgainFrom(long from) throws IOException {
    List<Point> points = new ArrayList<>();
    CurveId key = any(keys());
    model.curve(key).tailMap(Math.max(from, model.oldest(meter.now))).entrySet().stream()
        .limit(50)
        .forEach(
            reading ->
                points.add(
                    MeterHistory.point(
                        reading.getKey(), key.site(), key.field(), reading.getValue().value())));
    meter.write(points);
  }

  private void replaceFrom(long from) throws IOException {
    CurveId key = any(keys());
    List<Point> points = new ArrayList<>();
    for (long time :
        model.curve(key).tailMap(Math.max(from, model.oldest(meter.now))).keySet().stream()
            .limit(3)
            .toList()) {
      double value = random.nextInt(3_000);
      model.replace(key, time, value);
      points.add(MeterHistory.point(time, key.site(), key.field(), value));
    }
    meter.history.overwrite(meter.batch(points), (_, reason) -> meter.rejected.add(reason));
  }

  private void deleteFrom(long from) throws IOException {
    var deletion =
        new Deletion(
            random.nextBoolean() ? TagFilter.ALL : site(any(SITES)),
            random.nextBoolean() ? null : any(FIELDS),
            from,
            from + any(List.of(1L, 70_001L, 2 * HOUR + 1, 9 * DAY)));
    model.delete(deletion);
    meter.history.delete(NAME, deletion);
  }

  /// Changes the retention. At random, the change is undone before it takes effect, applied
  /// immediately, or followed by a restart.
  private void changeRetention() throws IOException {
    Keep before = retention;
    setRetention(any(RETENTIONS));
    switch (random.nextInt(3)) {
      case 0 -> {
        advance(6 * DAY);
        setRetention(before);
      }
      case 1 -> {
        meter.history.applyRetention(NAME);
        model.applyRetention();
      }
      default -> meter.restart();
    }
  }

  private void setRetention(Keep next) throws IOException {
    retention = next;
    meter.setRetention(next.points(), next.summaries());
    model.setRetention(next, meter.now);
    advance(0);
  }

  /// Simulates a power failure during a write, and then resends the lost batch, as the broker would
  /// after a restart.
  private long tearLog() throws IOException {
    meter.write(readings(meter.now, 20, 1_000));
    List<Point> last = readings(meter.now + MINUTE, 20, 1_000);
    int syncedBytes = (int) Files.size(meter.log());
    meter.write(last);
    meter.cutPower();
    byte[] log = Files.readAllBytes(meter.log());
    int tornAt = random.nextInt(Math.max(syncedBytes, log.length - 100), log.length);
    Arrays.fill(log, tornAt, log.length, (byte) 0);
    Files.write(meter.log(), log);
    meter.start();

    assertThat(meter.history.offset(NAME, 7)).isEqualTo(--meter.offset);
    assertThat(meter.history.damages()).isEmpty();
    meter.write(last);
    // Accept the system clock again, because the retention clock's last stored time may have been
    // lost with the log.
    meter.history.trustClock();
    return meter.now;
  }

  private long startWithWrongClock() throws IOException {
    meter.close();
    meter.clockError = any(List.of(12 * YEAR, -50 * YEAR, -4 * HOUR));
    meter.start();
    advance(0);
    long from = record(60, MINUTE);
    advance(3 * DAY);
    meter.clockError = 0;
    return from;
  }

  private void backUpOrRestore() throws IOException {
    if (backup == null) {
      backup = new Backup(meter.files(), model.copy());
      return;
    }
    meter.close();
    meter.restore(backup.files);
    assertThat(HistoryCheck.of(meter.folder, 64 << 20)).isEmpty();
    meter.start();
    meter.history.trustClock();
    meter.offset = meter.history.offset(NAME, 7);
    model = backup.model;
    backup = null;
    setRetention(retention);
  }

  /// Returns the time of a random reading, so that dense periods are chosen most often.
  private long randomReadingTime() {
    List<Long> times = List.copyOf(model.curve(any(keys())).keySet());
    return times.isEmpty() ? meter.now - DAY : any(times);
  }

  private void compareAround(long time) throws IOException {
    for (String aggregate : List.of(any(AGGREGATES), "increase", Query.TIME_WEIGHTED_MEAN)) {
      CurveId key = any(keys());
      long reach = any(List.of(HOUR, 2 * DAY, 2 * YEAR));
      long from = time - random.nextLong(reach);
      long below = time + 1 + random.nextLong(reach);
      long step =
          any(List.of(MINUTE, QUARTER, HOUR, DAY, Query.MONTH_MILLIS, 12 * Query.MONTH_MILLIS));
      ZoneId zone =
          random.nextBoolean() ? null : ZoneId.of(any(List.of("Europe/Paris", "Asia/Kathmandu")));
      long firstQuarter = from / QUARTER * QUARTER;
      long endQuarter = (below / QUARTER + 1) * QUARTER;
      if (model.curve(key).subMap(firstQuarter, endQuarter).values().stream()
          .anyMatch(HistoryModel.Reading::isSummarized)) {
        compare(key, firstQuarter, endQuarter, aggregate, Math.max(step, QUARTER), zone);
      } else {
        compare(key, from, below, aggregate, step, zone);
      }
    }
    compareLatestValues();
  }

  private void compare(
      CurveId key, long from, long below, String aggregate, long step, @Nullable ZoneId zone)
      throws IOException {
    var query =
        new Query(NAME, key.field(), site(key.site()), from, below, aggregate, step, zone, false);
    Map<Long, Double> found = new TreeMap<>();
    meter.history.queries().curves(query).series().stream()
        .flatMap(curve -> curve.points().stream())
        .forEach(point -> found.put((Long) point.getFirst(), (Double) point.getLast()));

    Map<Long, Double> expected = model.expectedResult(key, query, meter.now + meter.clockError);
    assertThat(List.copyOf(found.keySet()))
        .as("%s after %s", query, events)
        .isEqualTo(List.copyOf(expected.keySet()));
    expected.forEach(
        (time, value) ->
            assertThat(found.get(time))
                .as("%s at %s after %s", query, time, events)
                .isCloseTo(value, within(1e-5)));
  }

  private void compareLatestValues() throws IOException {
    List<CurveId> found = new ArrayList<>();
    for (var measurement : meter.history.queries().measurements()) {
      for (var series : measurement.series().values()) {
        for (var value : series.latest()) {
          var key = new CurveId(series.tags().firstEntry().getValue(), value.column().name());
          var reading = model.curve(key).get(value.timeNanos() / 1_000_000);
          assertThat(reading)
              .as("%s after %s", value, events)
              .extracting(HistoryModel.Reading::value)
              .isEqualTo(value.number());
          found.add(key);
        }
      }
    }
    assertThat(found)
        .containsExactlyInAnyOrderElementsOf(
            keys().stream().filter(key -> !model.curve(key).isEmpty()).toList());
  }

  private static List<CurveId> keys() {
    return SITES.stream()
        .flatMap(site -> FIELDS.stream().map(field -> new CurveId(site, field)))
        .toList();
  }

  private static TagFilter site(String site) {
    return new TagFilter(Map.of("site", Set.of(site)));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
