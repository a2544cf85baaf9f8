package io.relais.features.signon;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Role;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.loader.Configured;
import io.relais.rest.BearerTokens;
import io.relais.rest.Caller;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        store.secrets(),
        requireNonNull(Configured.load("admin.oidc", keys + more).configuration().admin().oidc()),
        store.clock);
  }

  private static OidcProvider.Person person(Map<String, Object> claims) {
    return new OidcProvider.Person(claims, new OidcProvider.Tokens(null, "refresh 0", false));
  }

  private void runRechecks(Duration time, Rechecks.Provider provider) throws InterruptedException {
    var rechecks = new Rechecks(sessions, provider, Duration.ofMinutes(2), store.clock);
    Instant end = store.clock.instant().plus(time);
    while (store.clock.instant().isBefore(end)) {
      store.clock.advance(rechecks.step());
    }
  }

  private String signIn(String subject, Object groups) {
    return sessions.open(person(Map.of("sub", subject, "groups", groups))).token();
  }

  static Stream<Object> groups() {
    return Stream.of(
        "admins", "/admins", List.of("staff", "admins", "other"), Map.of("admins", "tenant"));
  }

  @ParameterizedTest
  @MethodSource("groups")
  void the_highest_role_applies_for_every_form_of_the_groups_claim(Object groups) {
    assertThat(sessions.caller(signIn("ann", groups)))
        .extracting(Caller::role)
        .isEqualTo(Role.ADMINISTRATOR);
  }

  @Test
  void a_person_without_a_role_is_refused_with_the_reason() {
    assertThatThrownBy(() -> signIn("ann", List.of()))
        .hasMessageContaining("lists no group in the claim 'groups'");
    assertThatThrownBy(() -> signIn("ann", "guests"))
        .hasMessageContaining("none of the groups guests");
    assertThat(store.texts("sso-sessions")).isEmpty();
  }

  @Test
  void an_email_address_grants_a_role_only_if_it_is_verified() {
    SignOnSessions byMail = configured("groups-claim=email operators=ann@example.com");
    assertThatThrownBy(() -> byMail.open(person(Map.of("sub", "1", "email", "ann@example.com"))))
        .hasMessageContaining("not verified");
    assertThat(
            byMail
                .open(
                    person(Map.of("sub", "1", "email", "ann@example.com", "email_verified", true)))
                .role())
        .isEqualTo(Role.OPERATOR);
  }

  @Test
  void a_name_is_one_line_and_never_equals_a_local_account_name() {
    assertThat(sessions.caller(signIn("admin\n", "staff")))
        .extracting(Caller::name)
        .isEqualTo("admin? (SSO)");
  }

  @Test
  void a_session_expires_and_its_token_is_not_stored() throws InterruptedException {
    String token = signIn("ann", "staff");
    assertThat(store.texts("sso-sessions").toString()).doesNotContain(token);
    assertThat(store.texts("sso-grants").toString()).doesNotContain("refresh 0");
    runRechecks(Duration.ofHours(8).minusMinutes(1), (_, _, _) -> null);
    store.clock.advance(Duration.ofSeconds(59));
    assertThat(sessions.caller(token)).isNotNull();
    store.clock.advance(Duration.ofSeconds(1));
    assertThat(sessions.caller(token)).isNull();
    signIn("bob", "staff");
    assertThat(store.texts("sso-sessions")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"viewers=others", "client-id=other", "issuer=https://other.example.com"})
  void a_session_ends_when_the_settings_that_allowed_it_change(String change) {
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

  @Test
  void a_change_at_the_provider_takes_effect_within_minutes() throws InterruptedException {
    List<String> tokens =
        Stream.of("ann", "bob", "eve").map(name -> signIn(name, "admins")).toList();

    runRechecks(
        Duration.ofMinutes(3),
        (subject, _, _) ->
            switch (subject) {
              case "ann" -> Map.of("groups", "staff");
              case "bob" -> Map.of();
              default -> throw new ProviderEndpoints.RevokedException("gone");
            });

    assertThat(tokens.stream().map(sessions::caller).filter(Objects::nonNull).map(Caller::role))
        .containsExactly(Role.VIEWER);
    assertThat(store.texts("sso-grants")).hasSize(1);
  }

  @Test
  void a_session_survives_a_short_outage_and_is_suspended_during_a_long_one()
      throws InterruptedException {
    String token = signIn("ann", "staff");
    List<OidcProvider.Tokens> used = new ArrayList<>();
    Rechecks.Provider failing =
        (_, tokens, onRotated) -> {
          used.add(tokens);
          onRotated.accept(new OidcProvider.Tokens(null, "refresh " + used.size(), false));
          throw ApiException.unavailable("502");
        };

    runRechecks(Duration.ofMinutes(16), failing);
    assertThat(sessions.caller(token)).isNotNull();
    runRechecks(Duration.ofMinutes(1), failing);
    assertThat(sessions.caller(token)).isNull();
    runRechecks(Duration.ofMinutes(1), (_, _, _) -> null);

    assertThat(sessions.caller(token)).isNotNull();
    assertThat(used).hasSize(30).doesNotHaveDuplicates();
  }

  @Test
  void a_recheck_does_not_restore_a_session_that_is_signed_out_meanwhile()
      throws InterruptedException {
    String token = signIn("ann", "staff");

    runRechecks(
        Duration.ofMinutes(3),
        (_, _, _) -> {
          sessions.end(store.texts("sso-sessions").firstKey());
          return null;
        });

    assertThat(sessions.caller(token)).isNull();
    assertThat(store.texts("sso-grants")).isEmpty();
  }
}
