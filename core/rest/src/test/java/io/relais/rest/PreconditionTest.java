package io.relais.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreconditionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          If-Match      | "a"      | a | 204
          If-Match      | W/"a"    | a | 204
          If-Match      | "b", "a" | a | 204
          If-Match      | "a-gzip" | a | 204
          If-Match      | *        | a | 204
          If-Match      | "b"      | a | 412
          If-Match      | ''       | a | 412
          If-Match      | "a"      |   | 412
          If-Match      | *        |   | 412
          If-None-Match | *        |   | 204
          If-None-Match | *        | a | 412
          Accept        | *        | a | 204
          """)
  void a_change_needs_the_version_that_its_headers_name(
      String header, String value, @Nullable String version, int expected) {
    int status = 204;
    try {
      Precondition.of(Map.of(header, List.of(value))).check(version);
    } catch (ApiException e) {
      status = e.status();
    }

    assertThat(status).isEqualTo(expected);
  }
}
