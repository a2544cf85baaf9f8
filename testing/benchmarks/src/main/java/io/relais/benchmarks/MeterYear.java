package io.relais.benchmarks;

import java.io.IOException;
import java.util.SplittableRandom;

/// A year of readings from one energy meter, one per second, and queries that aggregate them by
/// day.
///
/// Owner: the main thread.
final class MeterYear {
  static final int DAYS = 365;
  static final long READINGS = DAYS * 86_400L;

  private static final long DAY_MILLIS = 86_400_000;
  private static final int LINES_PER_BATCH = 800;

  private final long toMillis = System.currentTimeMillis() / DAY_MILLIS * DAY_MILLIS;
  private final long fromMillis = toMillis - DAYS * DAY_MILLIS;

  /// Writes the meter readings, which are the same for Relais and InfluxDB. InfluxDB receives them
  /// directly, because the MQTT broker in front of it would drop some of them.
  void fill(Pipeline pipeline) throws IOException, InterruptedException {
    var random = new SplittableRandom(1);
    long tenthsOfWh = 50_000_000;
    String series = pipeline instanceof Pipeline.Chain ? "plant,machine=m0,site=s0" : "plant";
    try (var gateway = new Sensors(pipeline.broker(), "gateway")) {
      for (long first = 0; first < READINGS; first += LINES_PER_BATCH) {
        var lines = new StringBuilder();
        for (long second = first; second < first + LINES_PER_BATCH; second++) {
          tenthsOfWh += random.nextInt(3);
          lines.append(series).append(" value=").append(tenthsOfWh / 1e4);
          lines.append(' ').append(fromMillis + second * 1_000).append("000000\n");
        }
        if (pipeline instanceof Pipeline.Chain chain) {
          Forwarder.post(chain.http(), chain.influx().port(), "/write?db=plant", lines.toString());
        } else {
          gateway.publish("plant/s0/m0", lines.toString());
        }
      }
      gateway.awaitAcks();
    }
  }

  /// Queries one value per day.
  ///
  /// @param aggregate `max` or `increase`. For `increase`, InfluxDB takes the difference between
  ///   the last values of two days, so it misses a meter reset within a day
  String days(Pipeline pipeline, String aggregate) throws IOException, InterruptedException {
    return pipeline instanceof Pipeline.Chain chain && aggregate.equals("increase")
        ? chain.query(
            "SELECT non_negative_difference(last(value)) FROM plant WHERE machine = 'm0' AND time >= %dms AND time < %dms GROUP BY time(1d)"
                .formatted(fromMillis, toMillis))
        : pipeline.curve("m0", aggregate, fromMillis, toMillis, 86_400);
  }
}
