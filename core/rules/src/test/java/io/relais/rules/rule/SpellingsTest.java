package io.relais.rules.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SpellingsTest {
  private static final PayloadTime PARIS = new PayloadTime(null, ZoneId.of("Europe/Paris"), null);

  private static long nanos(String time) {
    return TimeUnit.SECONDS.toNanos(Instant.parse(time).getEpochSecond());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "9,5 | 9.5",
        "−9.5 °C | -9.5",
        "00750 | 750",
        "1.234,5 kWh | 1234.5",
        "1,234,567 | 1234567",
        "1 234.5 | 1234.5",
        "0012.5*m3 | 12.5",
        "0x1F | 31",
        "12:30 |",
        "1.2.3 |",
        "E5 |"
      })
  void numbers(String text, BigDecimal number) {
    assertThat(Quantities.parse(text)).isEqualTo(number);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-03-01 13:00",
        "1.3.2026, 13:00:00",
        "Sun, 01 Mar 2026 12:00:00 GMT",
        "Sun Mar  1 13:00:00 2026",
        "Mar 1, 2026 1:00 PM",
        "2026-03-01 07:00:00 -0500 EST",
        "20260301130000"
      })
  void times(String text) throws Unreadable {
    assertThat(PARIS.nanos(text, Long.MAX_VALUE)).isEqualTo(nanos("2026-03-01T12:00:00Z"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"})
  void the_arrival_time_resolves_the_repeated_hour_at_the_end_of_daylight_saving_time(
      String arrival) throws Unreadable {
    assertThat(PARIS.nanos("2026-10-25 02:30", nanos(arrival))).isEqualTo(nanos(arrival));
  }

  @Test
  void an_ambiguous_date_needs_a_format() throws Unreadable {
    assertThatThrownBy(() -> PARIS.nanos("01/03/2026", Long.MAX_VALUE))
        .hasMessageContaining("time format");
    assertThat(new PayloadTime(null, null, "dd/MM/yyyy").nanos("01/03/2026", Long.MAX_VALUE))
        .isEqualTo(nanos("2026-03-01T00:00:00Z"));
  }
}
