package io.relais.systemtests.influxql;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;

/// The seeded data set that is stored in both InfluxDB and Relais. Its points are clustered around
/// daylight-saving changes. It has no booleans and no repeated timestamps within a series, because
/// Relais intentionally behaves differently in those cases.
///
/// Owner: the test thread.
final class SamplePoints {
  static final long MILLISECOND = 1_000_000;
  static final long SECOND = 1000 * MILLISECOND;
  static final long MINUTE = 60 * SECOND;
  static final long HOUR = 60 * MINUTE;
  static final long DAY = 24 * HOUR;

  static final List<String> STRINGS =
      List.of("on", "off", "ON", "it's open", "say \"hi\"", "a,b=c; --", "C:\\temp", "été 温度 🌡");

  private static final ClockChange PARIS_AUTUMN =
      new ClockChange("Europe/Paris", "2024-10-27T01:00:00Z");
  private static final List<ClockChange> CLOCK_CHANGES =
      List.of(
          new ClockChange("America/New_York", "2024-03-10T07:00:00Z"),
          new ClockChange("Europe/Paris", "2024-03-31T01:00:00Z"),
          PARIS_AUTUMN,
          new ClockChange("America/New_York", "2024-11-03T06:00:00Z"));

  record ClockChange(String zone, long timeNanos) {
    ClockChange(String zone, String time) {
      this(zone, Instant.parse(time).toEpochMilli() * MILLISECOND);
    }
  }

  enum Kind {
    /// Floats with so many digits that no two are equal.
    DISTINCT_FLOAT,
    /// Multiples of 0.5. Values repeat, so selector functions such as `max` encounter ties.
    REPEATING_FLOAT,
    /// An increasing value that is sometimes reset.
    COUNTER,
    INTEGER,
    STRING
  }

  /// @param level the typical value; numbers other than counters are within 10 of it
  /// @param percent the percentage of points that have the field
  record Field(String name, Kind kind, int level, int percent) {}

  enum Timing {
    /// No two points of the measurement have the same time. Some times have nanoseconds.
    IRREGULAR,
    /// All series report at the same round times.
    SIMULTANEOUS,
    /// No two points have the same time, as with [#IRREGULAR]. The points are also so frequent that
    /// the history of Relais precomputes aggregates of them.
    DENSE
  }

  /// @param series the tag values of each series, where an empty string means that the tag is
  ///   missing
  record Measurement(
      String name,
      Timing timing,
      long periodNanos,
      List<String> tags,
      List<List<String>> series,
      List<Field> fields) {
    List<ClockChange> clockChanges() {
      return timing == Timing.DENSE ? List.of(PARIS_AUTUMN) : CLOCK_CHANGES;
    }

    /// Returns how far the points extend before and after a daylight-saving change.
    long reachNanos() {
      return timing == Timing.DENSE ? 10 * HOUR : 60 * HOUR;
    }
  }

  record Point(long timeNanos, String line) {}

  /// The measurements of the data set. A field has the same type in all of them, because InfluxDB
  /// would otherwise cast or drop values when a query reads several measurements.
  static final List<Measurement> MEASUREMENTS =
      List.of(
          new Measurement(
              "climate",
              Timing.IRREGULAR,
              50 * MINUTE,
              List.of("room", "site"),
              List.of(
                  List.of("hall", "lyon"),
                  List.of("living room", "lyon"),
                  List.of("hall", "oslo"),
                  List.of("", "oslo"),
                  List.of("l'entrée", "Zürich")),
              List.of(
                  new Field("temp", Kind.DISTINCT_FLOAT, 5, 90),
                  new Field("humidity", Kind.REPEATING_FLOAT, 50, 70),
                  new Field("state", Kind.STRING, 0, 40),
                  new Field("battery level", Kind.DISTINCT_FLOAT, 80, 10))),
          new Measurement(
              "climate_outdoor",
              Timing.IRREGULAR,
              2 * HOUR,
              List.of("site"),
              List.of(List.of("lyon"), List.of(""), List.of("oslo")),
              List.of(
                  new Field("temp", Kind.DISTINCT_FLOAT, 5, 100),
                  new Field("rssi", Kind.INTEGER, -3, 80),
                  new Field("state", Kind.STRING, 0, 60))),
          new Measurement(
              "power-meter",
              Timing.SIMULTANEOUS,
              30 * MINUTE,
              List.of("device id", "site"),
              List.of(List.of("10", "lyon"), List.of("9", "lyon"), List.of("plug/a.1", "oslo")),
              List.of(
                  new Field("ENERGY.Power", Kind.DISTINCT_FLOAT, 200, 100),
                  new Field("ENERGY.Total", Kind.COUNTER, 100, 95),
                  new Field("rssi", Kind.INTEGER, -3, 50))),
          new Measurement(
              "vibration",
              Timing.DENSE,
              8 * SECOND,
              List.of("machine", "site"),
              List.of(List.of("m1", "lyon"), List.of("m2", "lyon"), List.of("m1", "oslo")),
              List.of(
                  new Field("value", Kind.DISTINCT_FLOAT, 0, 100),
                  new Field("load", Kind.REPEATING_FLOAT, 60, 85),
                  new Field("rpm", Kind.INTEGER, 1450, 85))));

  private final Random random;
  private final List<List<Point>> points = new ArrayList<>();

  SamplePoints(long seed) {
    random = new Random(seed);
    for (Measurement measurement : MEASUREMENTS) {
      List<Point> all = new ArrayList<>();
      Set<Long> takenTimes = new HashSet<>();
      for (ClockChange change : measurement.clockChanges()) {
        for (List<String> series : measurement.series()) {
          all.addAll(generate(measurement, series, times(measurement, change, takenTimes)));
        }
      }
      all.sort(Comparator.comparingLong(Point::timeNanos));
      points.add(List.copyOf(all));
    }
  }

  private List<Long> times(Measurement measurement, ClockChange change, Set<Long> takenTimes) {
    long reach = measurement.reachNanos();
    long period = measurement.periodNanos();
    long gapStart = random.nextLong(-reach, reach);
    long gapEnd = gapStart + random.nextLong(reach / 10, reach / 2);
    List<Long> times = new ArrayList<>();
    for (long offset = -reach; offset < reach; offset += period) {
      if (offset >= gapStart && offset < gapEnd) {
        continue;
      }
      long time = change.timeNanos() + offset;
      if (measurement.timing() != Timing.SIMULTANEOUS) {
        // Put many points exactly on a bucket boundary, or one nanosecond away from it.
        time +=
            switch (random.nextInt(8)) {
              case 0 -> 0;
              case 1 -> random.nextBoolean() ? 1 : -1;
              case 2, 3 -> random.nextLong(period);
              case 4, 5 -> random.nextLong(period / MILLISECOND) * MILLISECOND;
              default -> random.nextLong(period / SECOND) * SECOND;
            };
        while (!takenTimes.add(time)) {
          time += SECOND;
        }
      }
      times.add(time);
    }
    return times;
  }

  private List<Point> generate(Measurement measurement, List<String> series, List<Long> times) {
    var key = new StringBuilder(measurement.name());
    for (int i = 0; i < series.size(); i++) {
      if (!series.get(i).isEmpty()) {
        key.append(',')
            .append(escape(measurement.tags().get(i)))
            .append('=')
            .append(escape(series.get(i)));
      }
    }
    // The second series never has the last field.
    int fieldCount =
        measurement.fields().size() - (measurement.series().indexOf(series) == 1 ? 1 : 0);
    List<Point> generated = new ArrayList<>();
    double counter = 100;
    for (long time : times) {
      counter = (random.nextInt(80) == 0 ? 0 : counter) + random.nextDouble(3);
      var fields = new StringJoiner(",");
      for (Field field : measurement.fields().subList(0, fieldCount)) {
        if (random.nextInt(100) < field.percent()) {
          fields.add(escape(field.name()) + "=" + value(field, counter));
        }
      }
      if (fields.length() > 0) {
        generated.add(new Point(time, key + " " + fields + " " + time));
      }
    }
    return generated;
  }

  private static String escape(String name) {
    return name.replace(" ", "\\ ");
  }

  private String value(Field field, double counter) {
    return switch (field.kind()) {
      case DISTINCT_FLOAT -> decimal(field.level() + random.nextDouble(-10, 10));
      case REPEATING_FLOAT -> Double.toString(field.level() + random.nextInt(-20, 21) / 2.0);
      case COUNTER -> decimal(counter);
      case INTEGER -> (field.level() + random.nextInt(-10, 11)) + "i";
      case STRING ->
          '"'
              + STRINGS
                  .get(random.nextInt(STRINGS.size()))
                  .replace("\\", "\\\\")
                  .replace("\"", "\\\"")
              + '"';
    };
  }

  private static String decimal(double value) {
    return BigDecimal.valueOf(Math.round(value * 1e10), 10).toPlainString();
  }

  /// Returns the measurement's points, oldest first.
  List<Point> of(Measurement measurement) {
    return points.get(MEASUREMENTS.indexOf(measurement));
  }
}
