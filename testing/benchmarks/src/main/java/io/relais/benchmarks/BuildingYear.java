package io.relais.benchmarks;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Generates a year of sensor readings from the devices of one building, in InfluxDB line protocol.
/// Each device reports at its own offset within its reporting period, and the timestamps have
/// jitter.
///
/// Owner: the main thread.
final class BuildingYear {
  static final long DAY_MILLIS = 86_400_000;
  static final int DAYS = 365;

  /// The end of the year of readings. It is deliberately not a round time, because people open
  /// dashboards at arbitrary moments.
  static final long END_MILLIS = Instant.parse("2025-06-17T14:23:41.517Z").toEpochMilli();

  /// The devices of the building. With these reporting periods, a year has ten million points.
  static final List<Devices> DEVICES =
      List.of(
          new Devices("grid", 1, 10),
          new Devices("solar", 1, 30),
          new Devices("plug", 6, 60),
          new Devices("heatpump", 1, 60),
          new Devices("climate", 20, 300),
          new Devices("door", 4, 9000));

  private static final long START_MILLIS = END_MILLIS - DAYS * DAY_MILLIS;
  private static final int LINES_PER_BATCH = 1000;

  record Devices(String measurement, int count, int periodSeconds) {}

  interface Destination {
    void write(String measurement, String lines) throws IOException, InterruptedException;
  }

  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, Double> kilowattHours = new LinkedHashMap<>();
  private final double periodFactor;

  /// @param points the approximate number of points in the year. With fewer points, all devices
  ///   report less often
  BuildingYear(long points) {
    periodFactor = 1e7 / (double) points;
  }

  /// Writes the sensor readings day by day.
  ///
  /// @return the number of points written, keyed by InfluxDB measurement name
  Map<String, Long> write(Destination destination) throws IOException, InterruptedException {
    Map<String, Long> counts = new LinkedHashMap<>();
    for (int day = 1; day <= DAYS; day++) {
      for (Devices devices : DEVICES) {
        long spacingMillis =
            Math.round(devices.periodSeconds() * 1000.0 * periodFactor / devices.count());
        long end = day * DAY_MILLIS / spacingMillis;
        for (long first = counts.getOrDefault(devices.measurement(), 0L);
            first < end;
            first += LINES_PER_BATCH) {
          var lines = new StringBuilder();
          for (long index = first; index < Math.min(end, first + LINES_PER_BATCH); index++) {
            long millis =
                START_MILLIS + index * spacingMillis + random.nextLong(spacingMillis / 10);
            lines.append(line(devices, (int) (index % devices.count()), millis));
          }
          destination.write(devices.measurement(), lines.toString());
        }
        counts.put(devices.measurement(), end);
      }
    }
    return counts;
  }

  private String line(Devices devices, int device, long millis) {
    String series =
        devices.measurement()
            + ",device="
            + devices.measurement()
            + device
            + ",floor="
            + device % 4;
    double sun = -Math.cos(2 * Math.PI * (double) (millis % DAY_MILLIS) / DAY_MILLIS);
    boolean isOn = (millis / 2_500_000 + device) % 3 == 0;
    String fields =
        switch (devices.measurement()) {
          case "grid" ->
              meter(devices, series, noisy(1500 + 700 * sun, 400)) + ",voltage=" + noisy(230, 3);
          case "solar" -> meter(devices, series, sun > 0 ? noisy(4000 * sun, 800 * sun) : 0);
          case "plug" -> meter(devices, series, isOn ? noisy(100 + 60 * device, 15) : 0);
          case "heatpump" ->
              "flow="
                  + noisy(isOn ? 42 : 30, 1)
                  + ",return="
                  + noisy(28, 1)
                  + ",mode="
                  + (isOn ? "\"heating\"" : "\"idle\"");
          case "climate" ->
              "temperature="
                  + noisy(19 + 0.2 * device + sun, 0.2)
                  + ",humidity="
                  + noisy(48 - 5 * sun, 1)
                  + ",co2="
                  + Math.round(noisy(700 + 200 * sun, 60));
          default -> "state=" + (random.nextBoolean() ? "\"open\"" : "\"closed\"");
        };
    return series + " " + fields + " " + millis + "000000\n";
  }

  private String meter(Devices devices, String series, double watts) {
    double total =
        kilowattHours.merge(
            series, watts * devices.periodSeconds() * periodFactor / 3.6e6, Double::sum);
    return "power=" + watts + ",energy=" + Math.rint(total * 1000) / 1000;
  }

  private double noisy(double level, double noise) {
    return Math.rint((level + noise * random.nextDouble(-1, 1)) * 10) / 10;
  }
}
