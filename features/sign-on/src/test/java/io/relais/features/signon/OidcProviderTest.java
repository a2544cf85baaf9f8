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
import io.relais.broker.control.ApiException;
import io.relais.runtime.ManualClock;
import io.relais.server.config.Configured;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
  private final Map<String, Map<String, Object>> answers =
      new HashMap<>(Map.of(DISCOVERY, metadata));
  private final Map<String, OidcProvider.Request> requests = new HashMap<>();
  private OidcProvider provider = configured("name=SSO");
  private ECKey key;

  private interface Signing {
    String token(JWTClaimsSet claims) throws JOSEException;
  }

  @BeforeEach
  void publishNewKey() throws JOSEException {
    key = new ECKeyGenerator(Curve.P_256).generate();
    answers.put("/keys", new JWKSet(key).toJSONObject());
  }

  private OidcProvider configured(String more) {
    String keys =
        "issuer=%s/ client-id=relais dashboard-url=https://example.com viewers=staff %s"
            .formatted(ISSUER, more);
    return new OidcProvider(
        requireNonNull(Configured.load("admin.oidc", keys).configuration().admin().oidc()),
        this::answer,
        clock);
  }

  private OidcProvider.Response answer(OidcProvider.Request request) {
    String path = request.url().substring(ISSUER.length());
    requests.put(path, request);
    Map<String, Object> json = answers.get(path);
    return json == null
        ? new OidcProvider.Response(502, "<html>")
        : new OidcProvider.Response(200, JSONObjectUtils.toJSONString(json));
  }

  private OidcProvider.Request sent(String path) {
    return requireNonNull(requests.get(path));
  }

  private static String signed(ECKey with, JWTClaimsSet claims) throws JOSEException {
    var token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
    token.sign(new ECDSASigner(with));
    return token.serialize();
  }

  private Map<String, Object> signIn(String changes) throws Exception {
    return signIn(changes, claims -> signed(key, claims));
  }

  /// @param changes to the claims of a valid token
  private Map<String, Object> signIn(String changes, Signing signing) throws Exception {
    SingleSignOnStart start = provider.start(false);
    long now = clock.instant().getEpochSecond();
    Map<String, Object> claims =
        new HashMap<>(Map.of("iss", ISSUER, "aud", "relais", "sub", "17", "groups", "staff"));
    claims.putAll(Map.of("iat", now, "exp", now + 300));
    claims.put("nonce", start.url().replaceFirst(".*&nonce=(\\w+).*", "$1"));
    claims.putAll(JSONObjectUtils.parse(changes.replace('\'', '"')));
    claims.values().removeIf(Objects::isNull);
    answers.put(
        "/token",
        Map.of("access_token", "a", "id_token", signing.token(JWTClaimsSet.parse(claims))));
    return provider.claims("code", start.verifier());
  }

  private static void fails(ThrowingCallable call, int status, String words) {
    assertThatThrownBy(call)
        .hasMessageContaining(words)
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.problem().status()).isEqualTo(status));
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
  void only_a_token_for_this_sign_in_counts(String wrong) {
    fails(() -> signIn(wrong), 401, "ID token is not valid");
  }

  @Test
  void only_the_current_keys_of_the_provider_count() throws Exception {
    ECKey old = key;
    assertThat(signIn("{}")).containsEntry("sub", "17");

    publishNewKey();

    assertThat(signIn("{}")).containsEntry("sub", "17");
    fails(() -> signIn("{}", claims -> signed(old, claims)), 401, "ID token is not valid");
    fails(
        () -> signIn("{}", claims -> new PlainJWT(claims).serialize()), 401, "no signed ID token");
  }

  @Test
  void missing_groups_come_from_the_user_info_of_the_same_person() throws Exception {
    answers.put("/me", Map.of("sub", "17", "groups", "admins"));
    assertThat(signIn("{'groups': null}")).containsEntry("groups", "admins");
    assertThat(sent("/me").authorization()).isEqualTo("Bearer a");

    answers.put("/me", Map.of("sub", "18", "groups", "admins"));
    fails(() -> signIn("{'groups': null}"), 401, "another person");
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
  void a_refused_client_is_told_which_keys_to_check() {
    answers.put("/token", Map.of("error", "invalid_client"));

    fails(() -> provider.claims("code", "verifier"), 401, "client-id and client-secret");
  }

  @Test
  void a_server_that_is_no_provider_or_another_one_is_named() {
    metadata.put("issuer", "https://other.example.com");
    fails(() -> provider.start(false), 503, "calls itself https://other.example.com");

    answers.remove(DISCOVERY);
    fails(() -> provider.start(false), 503, "(status 502); check admin.oidc.issuer");
  }

  @Test
  void a_code_is_not_sent_without_tls() {
    metadata.put("token_endpoint", "http://id.example.com/token");

    fails(() -> provider.claims("code", "verifier"), 503, "token_endpoint");
    assertThat(requests).containsOnlyKeys(DISCOVERY);
  }
}
