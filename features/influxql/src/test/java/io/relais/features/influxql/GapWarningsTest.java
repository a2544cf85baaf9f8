package io.relais.features.influxql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GapWarningsTest {
  private final SampleHistory history;

  GapWarningsTest() throws IOException {
    history = new SampleHistory(Duration.ofMinutes(1));
    history.missSecondMinute("plant");
    history.missSecondMinute("home");
  }

  @AfterAll
  void close() {
    history.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT temp FROM plant",
        // The sample's points are older than their messages, so the gap may lack earlier points.
        "SELECT temp FROM plant WHERE time < '2024-01-01T00:01:00Z'",
        "SELECT temp FROM /^pl/ WHERE time > now() - 3m",
        "SELECT max(temp) FROM (SELECT temp FROM plant)",
        "SELECT state FROM home..state"
      })
  void a_query_that_covers_a_gap_reports_it(String query) {
    assertThat(history.request(1 << 30, Map.of("q", query)))
        .contains("\"series\"", "between 2024-01-01T00:01:00Z and 2024-01-01T00:02:00Z");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT temp FROM plant WHERE time > now() - 2m",
        "SELECT max(temp) FROM (SELECT temp FROM plant) WHERE time > now() - 2m",
        "SELECT max(temp) FROM (SELECT temp FROM plant WHERE time > now() - 2m)",
        "SELECT id FROM odd",
        "SELECT state FROM old..m"
      })
  void a_query_of_other_times_or_sources_reports_no_gap(String query) {
    assertThat(history.request(1 << 30, Map.of("q", query)))
        .contains("\"series\"")
        .doesNotContain("messages");
  }
}
