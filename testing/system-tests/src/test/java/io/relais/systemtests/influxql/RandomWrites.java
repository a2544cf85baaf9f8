package io.relais.systemtests.influxql;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;

/// Generates batches of line protocol with repeated, late and invalid lines, for a database whose
/// measurements share some field names.
///
/// Owner: the test's thread.
final class RandomWrites {
  record Batch(String precision, String lines) {}

  private static final long START_SECONDS = 1_704_067_200;
  private static final List<String> MEASUREMENTS =
      List.of("°C", "°c", "state", "%", "a\\ b\\,c", "sensor.küche");
  private static final List<String> TAGS =
      List.of(
          "",
          ",entity_id=hall",
          ",Room=a\\ b,entity_id=x\\=y",
          ",entity_id=x\\=y,Room=a\\ b",
          ",measurement=\"own\"");
  private static final List<String> STRINGS =
      List.of(
          "",
          "unavailable",
          "21.5",
          "a \\\"b\\\", c=d",
          "C:\\\\temp\\\\",
          "two\nlines",
          "😀".repeat(600));
  private static final List<String> INVALID =
      List.of(
          "m",
          "m v",
          "m v=",
          "m v=1,",
          "m =1",
          ",a=b v=1",
          "m, v=1",
          "m,a v=1",
          "m,a= v=1",
          "m,a=b,a=c v=1",
          "m,a=b=c v=1",
          "m,a=b",
          "m v=1 x",
          "m v=1 1 2",
          "m v=1 1.5",
          "m v=1 99999999999999999999",
          "m v=1 9223372036854775807",
          "m v=+1",
          "m v=.",
          "m v=1e",
          "m v=1e999",
          "m v=1.5i",
          "m v=9223372036854775808i",
          "m v=NaN",
          "m v=-Inf",
          "m v=unavailable",
          "m v=1.2.3",
          "m v='a'",
          "m v=1 w=2");

  private final Random random;
  private int batches;

  RandomWrites(long seed) {
    random = new Random(seed);
  }

  /// Returns the next batch. Lines that InfluxDB parses but drops get a batch of their own, because
  /// InfluxDB reports only one kind of error per batch.
  Batch next() {
    batches++;
    String precision = pick(List.of("", "n", "u", "ms", "s", "m"));
    if (batches % 10 == 0) {
      return new Batch("s", pick(List.of("m,time=a v=1 1", "state time=1 1", "", "\n")));
    }
    var lines = new StringJoiner("\n");
    boolean hasInvalidLines = random.nextInt(3) == 0;
    for (int count = random.nextInt(1, 60); count > 0; count--) {
      lines.add(
          switch (random.nextInt(12)) {
            case 0 -> hasInvalidLines ? pick(INVALID) : "# a comment";
            case 1 -> "";
            default -> line(precision);
          });
    }
    return new Batch(precision, lines.toString());
  }

  private String line(String precision) {
    int measurement = random.nextInt(MEASUREMENTS.size());
    var fields = new StringJoiner(",");
    Set<Integer> chosen = new HashSet<>();
    for (int count = random.nextInt(1, 5); count > 0; count--) {
      int field = random.nextInt(17);
      if (chosen.add(field)) {
        fields.add(field(field, measurement));
      }
    }
    // The time window advances slowly, so that most timestamps occur several times and in any
    // order.
    long minutes = START_SECONDS / 60 + batches / 4 + random.nextInt(6);
    long time =
        switch (precision) {
          case "m" -> minutes;
          case "s" -> minutes * 60;
          case "ms" -> minutes * 60_000;
          case "u" -> minutes * 60_000_000;
          default -> minutes * 60_000_000_000L + random.nextInt(2);
        };
    return MEASUREMENTS.get(measurement) + pick(TAGS) + " " + fields + " " + time;
  }

  /// Returns a random `name=value` field in line protocol. Within one measurement, a field always
  /// has the same type.
  private String field(int number, int measurement) {
    if (number == 16) {
      return "state=" + (measurement % 2 == 0 ? floatValue() : '"' + pick(STRINGS) + '"');
    }
    String name = (number < 8 ? "f" : "F\\ ") + number % 8 + "=";
    return name
        + switch (number % 4) {
          case 0 -> floatValue();
          case 1 -> (random.nextBoolean() ? random.nextLong() : random.nextInt(100)) + "i";
          case 2 -> pick(List.of("t", "T", "true", "False", "f"));
          default -> '"' + pick(STRINGS) + '"';
        };
  }

  private String floatValue() {
    return pick(
        List.of(
            "21",
            "-.5",
            "5.",
            "1E+3",
            "007",
            Double.toString(random.nextGaussian()),
            "%d.%d".formatted(random.nextInt(1000), random.nextInt(1000))));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
