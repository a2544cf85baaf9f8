package io.relais.features.influxql;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Covers intervals like 2h at a daylight saving time change. `InfluxOracleTest`, which compares
/// Relais with a real InfluxDB, omits these cases because InfluxDB returns overlapping buckets for
/// them.
class TimeBucketsTest {
  @ParameterizedTest
  @CsvSource({
    "Europe/Paris, 2024-03-31T00:10+01:00, 2h, 00:00+01:00 03:00+02:00 04:00+02:00 06:00+02:00",
    "Europe/Paris, 2024-03-31T00:10+01:00, 3h, 00:00+01:00 03:00+02:00 06:00+02:00 09:00+02:00",
    "Europe/Paris, 2024-10-27T01:10+02:00, 1h, 01:00+02:00 02:00+02:00 02:00+01:00 03:00+01:00",
    "Europe/Paris, 2024-10-27T00:10+02:00, 2h, 00:00+02:00 02:00+02:00 04:00+01:00 06:00+01:00",
    "Europe/Paris, 2024-10-27T00:10+02:00, 3h, 00:00+02:00 03:00+01:00 06:00+01:00 09:00+01:00",
    "Europe/Paris, 2024-10-27T18:00+01:00, 1d, 00:00+02:00 00:00+01:00 00:00+01:00 00:00+01:00",
    "America/Santiago, 2024-09-07T12:00-04:00, 1d, 00:00-04:00 01:00-03:00 00:00-03:00 00:00-03:00",
    "Australia/Lord_Howe, 2024-10-06T01:10+10:30, 1h, 01:00+10:30 02:30+11:00 03:00+11:00 04:00+11:00"
  })
  void buckets_follow_the_local_clock(
      ZoneId zone, OffsetDateTime from, String interval, String expected) {
    long intervalNanos = TimeLiterals.durationNanos(interval);
    long fromNanos = TimeLiterals.nanos(from.toInstant());

    long[] starts =
        new TimeBuckets(intervalNanos, 0, zone).starts(fromNanos, fromNanos + 5 * intervalNanos);

    assertThat(
            LongStream.of(starts)
                .limit(4)
                .mapToObj(
                    start ->
                        Instant.EPOCH
                            .plusNanos(start)
                            .atZone(zone)
                            .toOffsetDateTime()
                            .toOffsetTime()
                            .toString())
                .collect(joining(" ")))
        .isEqualTo(expected);
  }
}
