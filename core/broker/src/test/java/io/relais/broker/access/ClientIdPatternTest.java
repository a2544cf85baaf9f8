package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientIdPatternTest {
  @ParameterizedTest
  @CsvSource({
    "press-7, press-7, ann, true",
    "press-7, press-70, ann, false",
    "press-7, Press-7, ann, false",
    "%u, ann, ann, true",
    "%u, ann2, ann, false",
    "%u, bob, ann, false",
    "%u:*, ann:1, ann, true",
    "%u:*, ann:, ann, true",
    "%u:*, ann, ann, false",
    "%u:*, anna:1, ann, false",
    "lab-%u-*, lab-ann-1, ann, true",
    "*, whatever, ann, true",
    "*, whatever, , true",
    // A client without a username matches no pattern that contains %u.
    "%u, '', , false",
    "%u*, bob, , false",
    "%u*, bob, '', false",
    // The username is matched literally.
    "%u, bob, *, false",
    "%u, *, *, true",
    "%u, %u, %u, true",
    "%u, bob, %u, false",
  })
  void a_user_may_use_only_client_ids_that_match_the_pattern(
      String pattern, String clientId, @Nullable String username, boolean matches) {
    assertThat(ClientIdPattern.matches(pattern, clientId, username)).isEqualTo(matches);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "*a", "a*b", "**", "%c", "a-%c"})
  void a_misleading_pattern_is_rejected(String pattern) {
    assertThat(ClientIdPattern.problem(pattern)).isNotNull();
  }
}
