package io.relais.features.signon;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Role;
import io.relais.node.feature.MemoryDocuments;
import io.relais.rest.BearerTokens;
import io.relais.rest.Caller;
import io.relais.server.config.Configured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SignOnSessionsTest {
  private final MemoryDocuments store = new MemoryDocuments();
  private final SignOnSessions sessions = configured("name=SSO");

  private SignOnSessions configured(String more) {
    String keys =
        "issuer=https://id.example.com client-id=relais dashboard-url=https://example.com administrators=admins viewers=staff ";
    return new SignOnSessions(
        store,
        requireNonNull(Configured.load("admin.oidc", keys + more).configuration().admin().oidc()),
        store.clock);
  }

  private String signIn(String subject, Object groups) {
    return sessions.open(Map.of("sub", subject, "groups", groups)).token();
  }

  static Stream<Object> groups() {
    return Stream.of("admins", List.of("staff", "admins", "other"), Map.of("admins", "tenant"));
  }

  @ParameterizedTest
  @MethodSource("groups")
  void the_highest_role_counts_in_each_form_of_the_claim(Object groups) {
    assertThat(sessions.caller(signIn("ann", groups)))
        .extracting(Caller::role)
        .isEqualTo(Role.ADMINISTRATOR);
  }

  @Test
  void a_person_without_a_role_is_told_why() {
    assertThatThrownBy(() -> signIn("ann", List.of()))
        .hasMessageContaining("names no group in the claim 'groups'");
    assertThatThrownBy(() -> signIn("ann", "guests"))
        .hasMessageContaining("none of the groups guests");
    assertThat(store.texts("sso-sessions")).isEmpty();
  }

  @Test
  void an_address_gives_a_role_only_if_it_is_verified() {
    SignOnSessions byMail = configured("groups-claim=email operators=ann@example.com");
    assertThatThrownBy(() -> byMail.open(Map.of("sub", "1", "email", "ann@example.com")))
        .hasMessageContaining("not verified");
    assertThat(
            byMail
                .open(Map.of("sub", "1", "email", "ann@example.com", "email_verified", true))
                .role())
        .isEqualTo(Role.OPERATOR);
  }

  @Test
  void a_name_is_one_line_and_never_that_of_an_account() {
    assertThat(sessions.caller(signIn("admin\n", "staff")))
        .extracting(Caller::name)
        .isEqualTo("admin? (SSO)");
  }

  @Test
  void a_session_expires_and_its_token_is_not_stored() {
    String token = signIn("ann", "staff");
    assertThat(store.texts("sso-sessions").toString()).doesNotContain(token);
    store.clock.advance(Duration.ofHours(8).minusSeconds(1));
    assertThat(sessions.caller(token)).isNotNull();
    store.clock.advance(Duration.ofSeconds(1));
    assertThat(sessions.caller(token)).isNull();
    signIn("bob", "staff");
    assertThat(store.texts("sso-sessions")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"viewers=others", "client-id=other", "issuer=https://other.example.com"})
  void a_session_ends_with_the_keys_that_allowed_it(String change) {
    assertThat(configured(change).caller(signIn("ann", "staff"))).isNull();
  }

  @Test
  void too_many_sessions_end_only_the_oldest_of_that_person() {
    String other = signIn("bob", "staff");
    List<String> tokens = new ArrayList<>();
    for (int i = 0; i <= BearerTokens.SESSIONS_MAX; i++) {
      store.clock.advance(Duration.ofSeconds(1));
      tokens.add(signIn("ann", "staff"));
    }
    tokens.add(other);
    assertThat(tokens)
        .filteredOn(token -> sessions.caller(token) == null)
        .containsExactly(tokens.getFirst());
  }
}
