package io.relais.systemtests.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import com.nimbusds.jwt.SignedJWT;
import io.relais.api.Json;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests single sign-on with a fake provider, which can send responses that a correct provider
/// would not. `SingleSignOnTest` uses a real provider.
class IdTokenTest {
  private final Map<String, Object> responses = new ConcurrentHashMap<>();
  private final ECKey key = new ECKeyGenerator(Curve.P_256).generate();
  @AutoClose private final FakeHttpServer provider = new FakeHttpServer();
  private final String issuer = provider.url();
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start(settings());

  IdTokenTest() throws JOSEException {
    responses.put(
        "/.well-known/openid-configuration",
        Map.of(
            "issuer",
            issuer,
            "authorization_endpoint",
            issuer + "/auth?tenant=1",
            "token_endpoint",
            issuer + "/token",
            "userinfo_endpoint",
            issuer + "/me",
            "jwks_uri",
            issuer + "/keys"));
    responses.put("/keys", new JWKSet(key).toJSONObject());
    responses.put("/me", Map.of("sub", "17"));
    provider.on(
        "/",
        request ->
            new Response(200, Json.MAPPER.writeValueAsString(responses.get(request.path()))));
  }

  private String[] settings(String... more) {
    return Stream.concat(
            Stream.of(
                    "issuer=" + issuer + "/",
                    "client-id=relais",
                    "dashboard-url=https://mqtt.example.com/",
                    "administrators=admins",
                    "operators=ops,ann@example.com",
                    "viewers=staff")
                .map(setting -> "admin.oidc." + setting),
            Stream.of(more))
        .toArray(String[]::new);
  }

  private Api api(@Nullable String token) {
    return relais.closing(Api.at(relais.api(), token));
  }

  private static String signed(ECKey with, JWTClaimsSet claims) throws JOSEException {
    var token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
    token.sign(new ECDSASigner(with));
    return token.serialize();
  }

  /// @param changes JSON that overrides the default claims, which describe an administrator; a null
  ///   value removes a claim
  private Api.Answer signIn(String changes) throws ParseException, JOSEException {
    Api api = api(null);
    Api.Answer start = api.send("POST", "/api/v1/session/sso/start", null).is(200);
    long now = Instant.now().getEpochSecond();
    Map<String, Object> claims =
        new HashMap<>(
            Map.of(
                "iss",
                issuer,
                "aud",
                "relais",
                "sub",
                "17",
                "iat",
                now,
                "exp",
                now + 300,
                "groups",
                List.of("admins"),
                "nonce",
                start.text("url").replaceFirst(".*&nonce=(\\w+).*", "$1")));
    claims.putAll(JSONObjectUtils.parse(Api.json(changes)));
    claims.values().removeIf(Objects::isNull);
    responses.put(
        "/token", Map.of("access_token", "a", "id_token", signed(key, JWTClaimsSet.parse(claims))));
    return api.post(
        "/api/v1/session/sso",
        Api.json("{'code': 'c', 'verifier': '%s'}".formatted(start.text("verifier"))));
  }

  @Test
  void the_highest_role_of_the_groups_counts() throws Exception {
    assertThat(signIn("{'groups': ['staff', 'ops', 'admins']}").text("role"))
        .isEqualTo("administrator");
    assertThat(signIn("{'groups': {'staff': {}, 'ops': {}}}").text("role")).isEqualTo("operator");
    assertThat(signIn("{'groups': 'staff'}").text("role")).isEqualTo("viewer");
    assertThat(signIn("{'groups': ['/sales/admins']}").is(403).text("detail"))
        .contains("none of the groups /sales/admins");
    assertThat(signIn("{'groups': null}").is(403).text("detail")).contains("groups-claim");
  }

  @Test
  void an_email_address_gives_a_role_only_if_it_is_verified() throws Exception {
    relais.restart(settings("admin.oidc.groups-claim=email"));

    signIn("{'email': 'ann@example.com', 'email_verified': true}").is(200);
    signIn("{'email': 'ann@example.com', 'email_verified': false}").is(403);
    signIn("{'email': 'ann@example.com'}").is(403);
  }

  @Test
  void an_sso_user_named_admin_is_not_the_local_admin_account() throws Exception {
    Api person = api(signIn("{'preferred_username': 'admin', 'groups': 'staff'}").text("token"));

    assertThat(person.get("/api/v1/session").text("username")).isEqualTo("admin (SSO)");
    person.get("/api/v1/accounts").is(403);
    person
        .put("/api/v1/session/password", Api.json("{'current': 'public', 'new': 'taken over'}"))
        .is(403);
    person.delete("/api/v1/session").is(204);
    person.get("/api/v1/session").is(401);
  }

  @Test
  void a_session_follows_the_configuration_and_expires(@TempDir Path data) throws Exception {
    relais.restart(settings("store=disk", "data=" + data));
    String token = signIn("{'groups': ['admins', 'staff']}").text("token");

    relais.restart(
        settings(
            "store=disk",
            "data=" + data,
            "admin.oidc.administrators=others",
            "admin.oidc.session-expiry=1s"));
    assertThat(api(token).get("/api/v1/session").text("role")).isEqualTo("viewer");
    Api brief = api(signIn("{'groups': 'staff'}").text("token"));
    await().until(() -> brief.get("/api/v1/session").status() == 401);

    relais.restart("store=disk", "data=" + data);
    api(token).get("/api/v1/session").is(401);
  }

  @Test
  void a_misconfigured_or_unreachable_provider_is_reported_and_passwords_still_work() {
    Api api = api(null);
    String start = "/api/v1/session/sso/start";

    responses.put("/.well-known/openid-configuration", "a page");
    assertThat(api.post(start, "").is(503).text("detail")).contains("check admin.oidc.issuer");
    responses.put("/.well-known/openid-configuration", Map.of("issuer", "https://id.example.com"));
    assertThat(api.post(start, "").is(503).text("detail"))
        .contains("reports its issuer as https://id.example.com");
    provider.close();
    assertThat(api.post(start, "").is(503).text("detail")).contains("Cannot reach the provider");
    Api.ready(relais).get("/api/v1/accounts").is(200);
  }
}
