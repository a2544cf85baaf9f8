package io.relais.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnitsTest {
  @Test
  void sizes_and_durations_are_printed_as_they_are_read() {
    for (String size : new String[] {"0", "1023", "256KiB", "1MiB", "2GiB", "1TiB"}) {
      assertThat(Units.size(Units.parseSize(size))).isEqualTo(size);
    }
    for (String duration : new String[] {"0s", "500ms", "10s", "90s", "5m", "2h", "30d"}) {
      assertThat(Units.duration(Units.parseDuration(duration))).isEqualTo(duration);
    }
    assertThat(Units.parseDuration("7")).isEqualTo(Duration.ofSeconds(7));
  }

  @Test
  void an_invalid_size_or_duration_is_refused_with_an_example() {
    for (String invalid :
        new String[] {
          "", "-1", "1MB", "1.5MiB", "MiB", "99999999999999999999", "9999999999999999GiB"
        }) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Units.parseSize(invalid))
          .withMessageStartingWith("is '");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Units.parseDuration("5 weeks"))
        .withMessage("is '5 weeks'; write a duration like 500ms, 10s, 5m, 2h or 30d");
  }

  @Test
  void a_size_with_another_spelling_of_the_unit_gets_a_suggestion() {
    Map.of(
            "256MB", "256MiB",
            "256 mb", "256MiB",
            "256M", "256MiB",
            "64kB", "64KiB",
            "2gib", "2GiB")
        .forEach(
            (written, suggested) ->
                assertThatIllegalArgumentException()
                    .isThrownBy(() -> Units.parseSize(written))
                    .withMessageStartingWith("is '%s'; did you mean %s?", written, suggested));
  }
}
