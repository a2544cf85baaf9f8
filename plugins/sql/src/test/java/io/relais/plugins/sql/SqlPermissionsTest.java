package io.relais.plugins.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlPermissionsTest {
  @ParameterizedTest
  @CsvSource({
    "a = '${username}' AND b = ${peerhost}, username, peerhost",
    "a = \"${cert_subject}\" AND b = ${peerport}, cert_subject, peerport",
    "a = $2 AND b = $1, acc, username",
    "a = ? AND b = ?, username, acc"
  })
  void placeholders_become_parameters_in_their_order(String text, String first, String second) {
    assertThat(SqlPermissions.parse(text))
        .isEqualTo(new SqlQuery("a = ? AND b = ?", List.of(first, second)));
  }

  @ParameterizedTest
  @CsvSource({
    "a = ${topic}, has an unknown placeholder",
    "a = ?, needs a placeholder",
    "a = 1, needs a placeholder"
  })
  void a_query_with_wrong_placeholders_is_refused(String text, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SqlPermissions.parse(text))
        .withMessageContaining(reason);
  }
}
