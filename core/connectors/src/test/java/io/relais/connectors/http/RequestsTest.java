package io.relais.connectors.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the status and the headers of a response are interpreted.
class RequestsTest {
  private static Bisector.Outcome outcome(int status, String retryAfter) throws IOException {
    Map<String, List<String>> headers =
        Map.of(
            "retry-after", List.of(retryAfter), "date", List.of("Sun, 01 Mar 2020 10:00:00 GMT"));
    return Requests.Answer.of(status, HttpHeaders.of(headers, (_, _) -> true), "")
        .outcome(response -> "status " + response.status());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "429 | 120 | PT2M",
        "503 | 1.5 | PT2S",
        "429 | Sun, 01 Mar 2020 10:05:00 GMT | PT5M",
        "429 | 1583056800000 | PT1H",
        "429 | 99999999999999999999999 | PT1H"
      })
  void the_pause_follows_retry_after_by_the_server_clock_up_to_an_hour(
      int status, String retryAfter, Duration pause) {
    assertThatThrownBy(() -> outcome(status, retryAfter))
        .hasMessage("status " + status)
        .isInstanceOfSatisfying(
            Sink.TryLater.class, later -> assertThat(later.pause()).isEqualTo(pause));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "-5", "soon", "NaN", "Sun, 01 Mar 2020 09:00:00 GMT"})
  void an_unusable_retry_after_header_keeps_the_default_backoff(String retryAfter) {
    assertThatThrownBy(() -> outcome(504, retryAfter)).isExactlyInstanceOf(IOException.class);
    assertThatThrownBy(() -> outcome(429, retryAfter))
        .isInstanceOfSatisfying(
            Sink.TryLater.class,
            later -> assertThat(later.pause()).isLessThanOrEqualTo(Duration.ZERO));
  }

  @ParameterizedTest
  @CsvSource({"400, SOME_ITEMS", "403, PERMISSION", "413, SIZE"})
  void the_status_of_a_refusal_determines_the_suspected_fault(int status, Bisector.Fault fault)
      throws IOException {
    assertThat(outcome(status, "")).isEqualTo(new Bisector.Refused("status " + status, fault));
  }
}
