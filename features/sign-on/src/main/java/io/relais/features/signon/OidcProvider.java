package io.relais.features.signon;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.relais.api.SingleSignOnStart;
import io.relais.broker.access.JwtSource;
import io.relais.broker.control.ApiException;
import io.relais.rest.BearerTokens;
import io.relais.runtime.Clock;
import io.relais.runtime.WebService;
import io.relais.server.config.OidcConfiguration;
import io.relais.server.config.WebAddress;
import java.net.URLEncoder;
import java.text.ParseException;
import java.time.Duration;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Talks to a provider of OpenID Connect: the authorization code flow with PKCE.
///
/// The nonce is a hash of the verifier. So no node has to remember a sign-in that has begun, and a
/// stolen code is useless even if the provider ignores PKCE.
///
/// Owner: any thread that may wait.
final class OidcProvider {
  private static final Duration DISCOVERY_LIFE = Duration.ofMinutes(1);

  interface Transport {
    /// @throws ApiException if there is no answer
    Response send(Request request) throws InterruptedException;
  }

  /// @param form the body of a POST; null: it is a GET
  record Request(String url, @Nullable String authorization, @Nullable String form) {
    static Request get(String url) {
      return new Request(url, null, null);
    }
  }

  record Response(int status, String body) {}

  private record Discovered(Map<String, Object> fields, long nanos) {
    boolean lists(String field, String value) {
      return fields.get(field) instanceof List<?> values && values.contains(value);
    }
  }

  private final OidcConfiguration settings;
  private final Transport transport;
  private final Clock clock;
  private volatile @Nullable Discovered discovered;

  OidcProvider(OidcConfiguration settings, Transport transport, Clock clock) {
    this.clock = clock;
    this.settings = settings;
    this.transport = transport;
  }

  SingleSignOnStart start(boolean asksAgain) throws InterruptedException {
    Discovered provider = discover();
    Set<String> scopes = new LinkedHashSet<>(List.of("openid"));
    scopes.addAll(settings.scopes().isEmpty() ? List.of("profile", "email") : settings.scopes());
    if (settings.scopes().isEmpty() && provider.lists("scopes_supported", "groups")) {
      scopes.add("groups");
    }
    String state = BearerTokens.random();
    String verifier = BearerTokens.random();
    String page = endpoint(provider, "authorization_endpoint");
    String query =
        form(
            Map.of(
                "response_type", "code",
                "client_id", settings.clientId(),
                "redirect_uri", settings.redirectUri(),
                "scope", String.join(" ", scopes),
                "state", state,
                "nonce", nonce(verifier),
                "code_challenge",
                    Base64URL.encode(HexFormat.of().parseHex(BearerTokens.hash(verifier)))
                        .toString(),
                "code_challenge_method", "S256"));
    return new SingleSignOnStart(
        page + (page.contains("?") ? "&" : "?") + query + (asksAgain ? "&prompt=login" : ""),
        settings.redirectUri(),
        state,
        verifier);
  }

  private static String nonce(String verifier) {
    return BearerTokens.hash("nonce " + verifier);
  }

  /// The claims of the person who got this code.
  Map<String, Object> claims(String code, String verifier) throws InterruptedException {
    Discovered provider = discover();
    Map<String, Object> tokens = redeem(provider, code, verifier);
    Map<String, Object> claims =
        new HashMap<>(verify(provider, String.valueOf(tokens.get("id_token")), verifier));
    if (JwtSource.claim(claims, settings.groupsClaim()) == null
        && provider.fields.containsKey("userinfo_endpoint")
        && tokens.get("access_token") instanceof String token
        && token.matches("[!-~]+")) {
      Map<String, Object> more =
          ask(new Request(endpoint(provider, "userinfo_endpoint"), "Bearer " + token, null));
      if (!Objects.equals(more.get("sub"), claims.get("sub"))) {
        throw ApiException.unauthorized("The provider's UserInfo is about another person");
      }
      more.forEach(claims::putIfAbsent);
    }
    return claims;
  }

  private Map<String, Object> redeem(Discovered provider, String code, String verifier)
      throws InterruptedException {
    var fields =
        new HashMap<>(
            Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "code_verifier",
                verifier,
                "redirect_uri",
                settings.redirectUri()));
    String authorization = null;
    String secret = settings.clientSecret();
    String methods = "token_endpoint_auth_methods_supported";
    if (secret == null) {
      fields.put("client_id", settings.clientId());
    } else if (provider.lists(methods, "client_secret_post")
        && !provider.lists(methods, "client_secret_basic")) {
      fields.putAll(Map.of("client_id", settings.clientId(), "client_secret", secret));
    } else {
      String both = encode(settings.clientId()) + ":" + encode(secret); // RFC 6749, 2.3.1
      authorization = "Basic " + Base64.getEncoder().encodeToString(both.getBytes(UTF_8));
    }
    return ask(new Request(endpoint(provider, "token_endpoint"), authorization, form(fields)));
  }

  /// Fetches the keys each time, because sign-ins are rare and keys change.
  private Map<String, Object> verify(Discovered provider, String idToken, String verifier)
      throws InterruptedException {
    try {
      SignedJWT token = SignedJWT.parse(idToken);
      JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
      if (!JWSAlgorithm.Family.RSA.contains(algorithm)
          && !JWSAlgorithm.Family.EC.contains(algorithm)) {
        throw new BadJOSEException(
            "it is signed with " + algorithm + "; choose RS256 at the provider");
      }
      JWKSet keys = JWKSet.parse(ask(Request.get(endpoint(provider, "jwks_uri"))));
      var checks = new DefaultJWTProcessor<SecurityContext>();
      checks.setJWSKeySelector(
          new JWSVerificationKeySelector<>(algorithm, new ImmutableJWKSet<>(keys)));
      checks.setJWTClaimsSetVerifier(
          new DefaultJWTClaimsVerifier<>(
              settings.clientId(),
              new JWTClaimsSet.Builder()
                  .claim("iss", provider.fields.get("issuer"))
                  .claim("nonce", nonce(verifier))
                  .build(),
              Set.of("sub", "iat", "exp")) {
            @Override
            protected Date currentTime() {
              return Date.from(clock.instant());
            }
          });
      Map<String, Object> claims = checks.process(token, null).getClaims();
      if (!settings.clientId().equals(claims.getOrDefault("azp", settings.clientId()))) {
        throw new BadJOSEException("it is for another client (azp)");
      }
      return claims;
    } catch (ParseException _) { // its message may quote the token
      throw ApiException.unauthorized(
          "The provider has sent no signed ID token, or no keys for it");
    } catch (BadJOSEException | JOSEException e) {
      throw ApiException.unauthorized("The provider's ID token is not valid: " + e.getMessage());
    }
  }

  private Discovered discover() throws InterruptedException {
    Discovered known = discovered;
    if (known != null && clock.nanos() - known.nanos < DISCOVERY_LIFE.toNanos()) {
      return known;
    }
    String issuer = settings.issuer().replaceFirst("/$", "");
    Map<String, Object> fields = ask(Request.get(issuer + "/.well-known/openid-configuration"));
    if (!issuer.equals(String.valueOf(fields.get("issuer")).replaceFirst("/$", ""))) {
      throw ApiException.unavailable(
          "The provider calls itself %s, but admin.oidc.issuer is %s"
              .formatted(fields.get("issuer"), settings.issuer()));
    }
    known = new Discovered(fields, clock.nanos());
    discovered = known;
    return known;
  }

  private String endpoint(Discovered provider, String name) {
    String url = String.valueOf(provider.fields.get(name));
    String problem = WebAddress.problem(url, settings.insecure());
    if (problem != null) {
      throw ApiException.unavailable("The provider's %s %s".formatted(name, problem));
    }
    return url;
  }

  private Map<String, Object> ask(Request request) throws InterruptedException {
    Response answer = transport.send(request);
    Map<String, Object> fields;
    try {
      fields = JSONObjectUtils.parse(answer.body());
    } catch (ParseException _) { // said below, without its text
      fields = null;
    }
    if (fields != null
        && fields.get("error") instanceof String error
        && error.matches("\\w{1,64}")) {
      throw ApiException.unauthorized(
          "The provider says %s; %s"
              .formatted(
                  error,
                  error.endsWith("_client")
                      ? "check admin.oidc.client-id and client-secret"
                      : "try again, or see its log"));
    }
    if (fields == null || answer.status() != 200) {
      throw ApiException.unavailable(
          "%s does not answer like a provider of OpenID Connect (status %d); check admin.oidc.issuer"
              .formatted(WebService.shown(request.url()), answer.status()));
    }
    return fields;
  }

  private static String form(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(one -> one.getKey() + "=" + encode(one.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }
}
