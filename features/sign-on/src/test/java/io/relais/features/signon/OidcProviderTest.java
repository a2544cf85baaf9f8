package io.relais.features.signon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.relais.api.SingleSignOnStart;
import io.relais.node.loader.Configured;
import io.relais.runtime.ManualClock;
import io.relais.runtime.problem.ApiException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OidcProviderTest {
  private static final String ISSUER = "https://id.example.com";
  private static final String DISCOVERY = "/.well-known/openid-configuration";

  private final ManualClock clock = new ManualClock();
  private final Map<String, Object> metadata =
      new HashMap<>(
          Map.of(
              "issuer",
              ISSUER,
              "authorization_endpoint",
              ISSUER + "/auth?tenant=1",
              "token_endpoint",
              ISSUER + "/token",
              "userinfo_endpoint",
              ISSUER + "/me",
              "jwks_uri",
              ISSUER + "/keys"));
  private final Map<String, Map<String, Object>> responses =
      new HashMap<>(Map.of(DISCOVERY, metadata));
  private final Map<String, Transport.Request> requests = new HashMap<>();
  private OidcProvider provider = configured("name=SSO");
  private ECKey key;
  private OidcProvider.@Nullable Tokens tokens;
  private int failureStatus = 502;
  private int errorStatus = 400;
  private String accessToken = "a";
  private String redirect = "";

  private interface Signing {
    String token(JWTClaimsSet claims) throws JOSEException;
  }

  @BeforeEach
  void publishNewKey() throws JOSEException {
    key = new ECKeyGenerator(Curve.P_256).generate();
    responses.put("/keys", new JWKSet(key).toJSONObject());
  }

  private OidcProvider configured(String more) {
    String keys =
        "issuer=%s/ client-id=relais dashboard-url=https://example.com viewers=staff %s"
            .formatted(ISSUER, more);
    return new OidcProvider(
        requireNonNull(Configured.load("admin.oidc", keys).configuration().admin().oidc()),
        this::respond,
        clock);
  }

  private Transport.Response respond(Transport.Request request) {
    String path = URI.create(request.url()).getPath();
    requests.put(path, request);
    Map<String, Object> json = responses.get(path);
    return json == null
        ? new Transport.Response(failureStatus, "<html>", redirect)
        : new Transport.Response(
            json.containsKey("error") ? errorStatus : 200, JSONObjectUtils.toJSONString(json), "");
  }

  private Transport.Request sent(String path) {
    return requireNonNull(requests.get(path));
  }

  private static String signed(ECKey signingKey, JWTClaimsSet claims) throws JOSEException {
    var token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
    token.sign(new ECDSASigner(signingKey));
    return token.serialize();
  }

  private Map<String, Object> signIn(String changes) throws Exception {
    return signIn(changes, claims -> signed(key, claims));
  }

  /// Signs in with an ID token that `signing` creates.
  ///
  /// @param changes the claims to override in an otherwise valid token, as JSON with single quotes.
  ///   A null value removes the claim
  private Map<String, Object> signIn(String changes, Signing signing) throws Exception {
    SingleSignOnStart start = provider.start(false);
    long now = clock.instant().getEpochSecond();
    Map<String, Object> claims =
        new HashMap<>(Map.of("iss", ISSUER, "aud", "relais", "sub", "17", "groups", "staff"));
    claims.putAll(Map.of("iat", now, "exp", now + 300));
    claims.put("nonce", start.url().replaceFirst(".*&nonce=(\\w+).*", "$1"));
    claims.putAll(JSONObjectUtils.parse(changes.replace('\'', '"')));
    claims.values().removeIf(Objects::isNull);
    responses.put(
        "/token",
        Map.of("access_token", accessToken, "id_token", signing.token(JWTClaimsSet.parse(claims))));
    OidcProvider.Person person = provider.signIn("code", start.verifier());
    tokens = person.tokens();
    return person.claims();
  }

  private static void assertFails(ThrowingCallable call, int status, String expectedMessage) {
    assertThatThrownBy(call)
        .hasMessageContaining(expectedMessage)
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.problem().status()).isEqualTo(status));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'kty': 'EC', 'crv': 'BP-256', 'x': 'AA', 'y': 'AA'}",
        "{'kty': 'EC', 'crv': 'P-256', 'x': 'AA', 'y': 'AA'}",
        "{'kty': 'OKP', 'crv': 'Ed9000', 'x': 'AA'}",
        "{'kty': 'RSA'}",
        "{'kty': 'AKP', 'alg': 'ML-DSA-44'}",
        "{}",
        "null"
      })
  void an_unusable_key_in_the_key_set_is_skipped(String unusable) throws Exception {
    String keys = "{\"keys\": [%s, %s]}".formatted(unusable.replace('\'', '"'), key.toPublicJWK());
    responses.put("/keys", JSONObjectUtils.parse(keys));

    assertThat(signIn("{}")).containsEntry("sub", "17");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'iss': 'https://other.example.com'}",
        "{'aud': 'grafana'}",
        "{'aud': ['relais', 'grafana'], 'azp': 'grafana'}",
        "{'nonce': 'of another'}",
        "{'nonce': null}",
        "{'exp': 1000}",
        "{'exp': null}",
        "{'sub': null}"
      })
  void only_an_id_token_issued_for_this_sign_in_is_accepted(String invalidClaims) {
    assertFails(() -> signIn(invalidClaims), 401, "ID token is not valid");
  }

  @Test
  void only_tokens_signed_with_a_current_key_of_the_provider_are_accepted() throws Exception {
    ECKey old = key;
    assertThat(signIn("{}")).containsEntry("sub", "17");

    publishNewKey();

    assertThat(signIn("{}")).containsEntry("sub", "17");
    assertFails(() -> signIn("{}", claims -> signed(old, claims)), 401, "ID token is not valid");
    assertFails(
        () -> signIn("{}", claims -> new PlainJWT(claims).serialize()), 401, "no signed ID token");
  }

  @Test
  void missing_groups_come_from_the_user_info_of_the_same_person() throws Exception {
    responses.put("/me", Map.of("sub", "17", "groups", "admins"));
    assertThat(signIn("{'groups': null}")).containsEntry("groups", "admins");
    assertThat(sent("/me").authorization()).isEqualTo("Bearer a");

    responses.put("/me", Map.of("sub", "18", "groups", "admins"));
    assertFails(() -> signIn("{'groups': null}"), 401, "a different user");
  }

  @Test
  void the_secret_goes_into_a_header_unless_the_provider_takes_it_only_in_the_form()
      throws Exception {
    provider = configured("client-secret=a+b");
    signIn("{}");
    assertThat(sent("/token").form()).doesNotContain("client_secret");
    assertThat(sent("/token").authorization())
        .isEqualTo("Basic " + Base64.getEncoder().encodeToString("relais:a%2Bb".getBytes(UTF_8)));

    metadata.put("token_endpoint_auth_methods_supported", List.of("client_secret_post"));
    clock.advance(Duration.ofMinutes(1));
    signIn("{}");
    assertThat(sent("/token").form()).contains("client_secret=a%2Bb");
    assertThat(sent("/token").authorization()).isNull();
  }

  @Test
  void the_error_for_a_refused_client_names_the_settings_to_check() {
    responses.put("/token", Map.of("error", "invalid_client"));

    assertFails(() -> provider.signIn("code", "verifier"), 401, "client-id and client-secret");
  }

  @Test
  void a_different_issuer_or_a_missing_discovery_document_is_reported() {
    metadata.put("issuer", "https://other.example.com");
    assertFails(
        () -> provider.start(false), 503, "reports its issuer as https://other.example.com");

    responses.remove(DISCOVERY);
    assertFails(() -> provider.start(false), 503, "(status 502); check admin.oidc.issuer");
  }

  @Test
  void a_code_is_not_sent_without_tls() {
    metadata.put("token_endpoint", "http://id.example.com/token");

    assertFails(() -> provider.signIn("code", "verifier"), 503, "token_endpoint");
    assertThat(requests).containsOnlyKeys(DISCOVERY);
  }

  @Test
  void claims_missing_from_the_id_token_come_from_the_user_info() throws Exception {
    provider = configured("groups-claim=email");
    responses.put(
        "/me",
        Map.of(
            "sub",
            "17",
            "email",
            "a@example.com",
            "email_verified",
            true,
            "preferred_username",
            "ann"));

    assertThat(signIn("{'email': 'a@example.com'}"))
        .containsEntry("email_verified", true)
        .containsEntry("preferred_username", "ann");
    assertThat(signIn("{'email': 'boss@example.com'}")).doesNotContainKey("email_verified");
  }

  @ParameterizedTest
  @CsvSource({
    "17, relais, true, true",
    "18, relais, true, false",
    "17, grafana, true, false",
    "17, relais, false, false"
  })
  void groups_come_from_an_access_token_only_if_it_belongs_to_this_sign_in(
      String subject, String client, boolean hasOwnKey, boolean counts) throws Exception {
    responses.put("/me", Map.of("sub", "17"));
    long now = clock.instant().getEpochSecond();
    accessToken =
        signed(
            hasOwnKey ? key : new ECKeyGenerator(Curve.P_256).generate(),
            JWTClaimsSet.parse(
                Map.of(
                    "iss", ISSUER, "sub", subject, "azp", client, "iat", now, "exp", now + 60,
                    "groups", "admins")));

    assertThat(signIn("{'groups': null}").containsKey("groups")).isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({"login_required, true", "invalid_scope, false"})
  void the_groups_scope_is_not_requested_if_the_provider_refuses_it_for_this_client(
      String error, boolean requestsScope) throws Exception {
    metadata.put("scopes_supported", List.of("groups"));
    redirect = "https://example.com/sso?error=" + error;

    assertThat(provider.start(false).url().contains("groups")).isEqualTo(requestsScope);
  }

  @Test
  void only_the_node_uses_the_internal_url() throws Exception {
    provider = configured("internal-url=https://inner:8443");
    signIn("{}");

    assertThat(requests.values())
        .hasSize(4)
        .allMatch(request -> request.url().startsWith("https://inner:8443/"));
    assertThat(provider.start(false).url()).startsWith(ISSUER);
  }

  @Test
  void a_rotated_token_is_kept_although_the_next_request_fails() {
    List<OidcProvider.Tokens> rotated = new ArrayList<>();
    var old = new OidcProvider.Tokens(null, "old", false);
    responses.put("/token", Map.of("access_token", "a", "refresh_token", "new"));

    assertFails(() -> provider.recheck("17", old, rotated::add), 503, "status 502");
    assertThat(rotated).containsExactly(new OidcProvider.Tokens(null, "new", false));

    responses.put("/token", Map.of("error", "invalid_grant"));
    assertThatThrownBy(() -> provider.recheck("17", old, rotated::add))
        .isInstanceOf(ProviderEndpoints.RevokedException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "400, invalid_request, true", // Dex: the token was revoked or has expired
    "500, invalid_request, false", // Dex: its storage or its connector has failed
    "400, invalid_client, false"
  })
  void only_a_refusal_of_the_refresh_token_ends_a_session(int status, String error, boolean ends) {
    errorStatus = status;
    responses.put("/token", Map.of("error", error));
    var old = new OidcProvider.Tokens(null, "old", false);

    assertThatThrownBy(() -> provider.recheck("17", old, _ -> {}))
        .hasMessageContaining(error)
        .matches(failure -> failure instanceof ProviderEndpoints.RevokedException == ends);
  }

  @Test
  void user_info_without_groups_counts_only_if_it_had_them_before() throws Exception {
    responses.put("/me", Map.of("sub", "17", "groups", "staff"));
    signIn("{}");
    responses.put("/me", Map.of("sub", "17"));
    assertThat(provider.recheck("17", requireNonNull(tokens), _ -> {})).containsOnlyKeys("sub");

    signIn("{}");
    assertThat(provider.recheck("17", requireNonNull(tokens), _ -> {})).isNull();

    responses.remove("/me");
    failureStatus = 403;
    assertThatThrownBy(() -> provider.recheck("17", requireNonNull(tokens), _ -> {}))
        .isInstanceOf(ProviderEndpoints.RevokedException.class);
  }
}
