package io.relais.rules.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeSpellingsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-03-01T12:34:56",
        "2026-03-01 12:34:56Z",
        "2026-03-01T12:34:56.5Z",
        "2026-03-01T12:34:56,5Z",
        "2026-03-01T12:34:56.123456789987Z",
        "2026-03-01T12:34:56-05:00",
        "2026-03-01T12:34:56.25+0100 CET",
        "2026-03-01T12:34:56Z[UTC]",
        "2026-03-01 01:34:56 PM"
      })
  void an_iso_date_is_read_like_one_with_slashes(String time) {
    String slashed = time.replace("2026-03-01", "2026/03/01");

    assertThat(TimeSpellings.read(time)).isEqualTo(TimeSpellings.read(slashed));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-02-30T12:00:00Z", "2026-03-01T24:00:00Z", "2026-03-01T12:00:00+"})
  void an_impossible_time_is_refused(String time) {
    assertThatThrownBy(() -> TimeSpellings.read(time)).isInstanceOf(DateTimeException.class);
  }
}
