package io.relais.features.signon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.nimbusds.jose.util.Base64URL;
import io.relais.api.SingleSignOnStart;
import io.relais.broker.access.JwtSource;
import io.relais.features.signon.Transport.Request;
import io.relais.node.config.OidcConfiguration;
import io.relais.rest.BearerTokens;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.problem.ApiException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client for an OpenID Connect provider, using the authorization code flow with PKCE.
///
/// The nonce is a hash of the PKCE verifier. So no node has to remember a pending sign-in, and a
/// stolen code is useless even if the provider ignores PKCE.
///
/// Owner: any thread that may block.
final class OidcProvider {
  private static final Logger LOG = LoggerFactory.getLogger(OidcProvider.class);

  /// The tokens with which Relais rechecks a user later. Either token may be missing.
  ///
  /// @param giveGroups whether the user's groups were obtained with the access token. If so, a
  ///   recheck that finds no groups means that the user has none
  record Tokens(@Nullable String access, @Nullable String refresh, boolean giveGroups) {
    static Tokens of(Map<String, Object> response) {
      return new Tokens(
          token(response.get("access_token")), token(response.get("refresh_token")), false);
    }

    private static @Nullable String token(@Nullable Object field) {
      return field instanceof String text && text.matches("[ -~]+") ? text : null;
    }

    @Override
    public String toString() {
      return "Tokens";
    }
  }

  /// @param tokens the tokens for rechecks, or null if the provider offers no way to recheck the
  ///   user
  record Person(Map<String, Object> claims, @Nullable Tokens tokens) {}

  private final OidcConfiguration settings;
  private final ProviderEndpoints endpoints;
  private final SignedTokens signed;
  private final Interval scopeProbes;
  private volatile boolean refusesGroups;

  OidcProvider(OidcConfiguration settings, Transport transport, Clock clock) {
    this.settings = settings;
    endpoints = new ProviderEndpoints(settings, transport, clock);
    signed = new SignedTokens(settings.clientId(), endpoints, clock);
    scopeProbes = new Interval(clock, Duration.ofMinutes(1));
  }

  SingleSignOnStart start(boolean forcesLogin) throws InterruptedException {
    String state = BearerTokens.random();
    String verifier = BearerTokens.random();
    String url =
        authorization(endpoints.forBrowsers("authorization_endpoint"), scopes(), state, verifier);
    return new SingleSignOnStart(
        url + (forcesLogin ? "&prompt=login" : ""), settings.redirectUri(), state, verifier);
  }

  private String scopes() throws InterruptedException {
    if (!settings.scopes().isEmpty()) {
      return Stream.concat(Stream.of("openid"), settings.scopes().stream())
          .distinct()
          .collect(Collectors.joining(" "));
    }
    String defaults = "openid profile email";
    return endpoints.lists("scopes_supported", "groups") && allows(defaults + " groups")
        ? defaults + " groups"
        : defaults;
  }

  /// Whether the provider lets this OIDC client request the scopes. The provider's metadata lists
  /// the scopes of all its clients together, so this method finds out by sending an authorization
  /// request with `prompt=none`.
  private synchronized boolean allows(String scopes) throws InterruptedException {
    if (scopeProbes.tryStart()) {
      String url =
          authorization(
              endpoints.url("authorization_endpoint"),
              scopes,
              BearerTokens.random(),
              BearerTokens.random());
      try {
        refusesGroups = endpoints.redirectOf(url + "&prompt=none").contains("error=invalid_scope");
      } catch (ApiException e) {
        LOG.debug("Cannot determine whether the groups scope is allowed: {}", e.getMessage());
      }
    }
    return !refusesGroups;
  }

  private String authorization(String page, String scopes, String state, String verifier) {
    String challenge =
        Base64URL.encode(HexFormat.of().parseHex(BearerTokens.hash(verifier))).toString();
    return page
        + (page.contains("?") ? "&" : "?")
        + form(
            Map.of(
                "response_type",
                "code",
                "client_id",
                settings.clientId(),
                "redirect_uri",
                settings.redirectUri(),
                "scope",
                scopes,
                "state",
                state,
                "nonce",
                nonce(verifier),
                "code_challenge",
                challenge,
                "code_challenge_method",
                "S256"));
  }

  private static String nonce(String verifier) {
    return BearerTokens.hash("nonce " + verifier);
  }

  /// Redeems an authorization code, and returns the user to whom it was issued.
  Person signIn(String code, String verifier) throws InterruptedException {
    Map<String, Object> response =
        endpoints.fetchJson(
            tokenRequest(
                Map.of(
                    "grant_type",
                    "authorization_code",
                    "code",
                    code,
                    "code_verifier",
                    verifier,
                    "redirect_uri",
                    settings.redirectUri())));
    Tokens tokens = Tokens.of(response);
    Map<String, Object> idToken =
        signed.idToken(String.valueOf(response.get("id_token")), nonce(verifier));
    Map<String, Object> claims = complete(idToken, tokens.access);
    return new Person(
        claims,
        tokens.refresh == null
            ? forUserInfo(String.valueOf(claims.get("sub")), tokens.access)
            : new Tokens(null, tokens.refresh, !hasGroups(idToken)));
  }

  /// Returns the tokens with which the user can be rechecked at the UserInfo endpoint.
  ///
  /// @return null if that is not possible, for example because the endpoint already rejects the
  ///   access token
  private @Nullable Tokens forUserInfo(String subject, @Nullable String access)
      throws InterruptedException {
    if (access == null || settings.recheck().isZero() || !endpoints.has("userinfo_endpoint")) {
      return null;
    }
    try {
      return new Tokens(access, null, hasGroups(userInfo(subject, access)));
    } catch (ApiException e) {
      LOG.debug("UserInfo returned nothing for {}: {}", subject, e.getMessage());
      return e instanceof ProviderEndpoints.RevokedException
          ? null
          : new Tokens(access, null, true);
    }
  }

  /// Returns the current claims of a user.
  ///
  /// @param onRotated receives new tokens and must store them immediately, because the old tokens
  ///   no longer work
  /// @return null if the provider still knows the user but returns no information about groups
  /// @throws ProviderEndpoints.RevokedException if the provider no longer accepts the tokens
  @Nullable Map<String, Object> recheck(String subject, Tokens old, Consumer<Tokens> onRotated)
      throws InterruptedException {
    if (old.refresh == null) {
      Map<String, Object> claims = userInfo(subject, requireNonNull(old.access));
      return old.giveGroups || hasGroups(claims) ? claims : null;
    }
    Map<String, Object> response =
        endpoints.refresh(
            tokenRequest(Map.of("grant_type", "refresh_token", "refresh_token", old.refresh)));
    Tokens tokens = Tokens.of(response);
    if (tokens.refresh != null) {
      onRotated.accept(new Tokens(null, tokens.refresh, old.giveGroups));
    }
    if (response.get("id_token") instanceof String token) {
      return complete(requireSubject(subject, signed.idToken(token, null)), tokens.access);
    }
    Map<String, Object> claims = complete(Map.of("sub", subject), tokens.access);
    return old.giveGroups || hasGroups(claims) ? claims : null;
  }

  /// Adds the claims that an ID token lacks. Okta returns them from UserInfo, and Keycloak puts
  /// roles only in the access token.
  private Map<String, Object> complete(Map<String, Object> idToken, @Nullable String accessToken)
      throws InterruptedException {
    if (accessToken == null) {
      return idToken;
    }
    Map<String, Object> claims = new HashMap<>(idToken);
    String subject = String.valueOf(claims.get("sub"));
    boolean lacksName = JwtSource.claim(claims, settings.usernameClaim()) == null;
    if ((lacksName || !hasGroups(claims)) && endpoints.has("userinfo_endpoint")) {
      try {
        add(userInfo(subject, accessToken), claims);
      } catch (ApiException e) {
        if (!hasGroups(claims)) {
          throw e;
        }
        LOG.debug("UserInfo returned no name for {}: {}", subject, e.getMessage());
      }
    }
    if (!hasGroups(claims)) {
      add(signed.accessToken(accessToken, subject), claims);
    }
    return claims;
  }

  private boolean hasGroups(Map<String, Object> claims) {
    return JwtSource.claim(claims, settings.groupsClaim()) != null
        && (!settings.groupsClaim().equals("email") || claims.containsKey("email_verified"));
  }

  /// Copies the claims that `claims` lacks from `more`. The `email_verified` claim is kept only
  /// with the `email` that it came with, so that it cannot vouch for a different address.
  private static void add(Map<String, Object> more, Map<String, Object> claims) {
    if (claims.get("email") == null) {
      claims.remove("email_verified");
    }
    boolean isOtherAddress =
        claims.get("email") != null && !Objects.equals(claims.get("email"), more.get("email"));
    more.forEach(
        (name, value) -> {
          if (!(isOtherAddress && name.equals("email_verified"))) {
            claims.putIfAbsent(name, value);
          }
        });
  }

  private Map<String, Object> userInfo(String subject, String accessToken)
      throws InterruptedException {
    return requireSubject(
        subject,
        endpoints.fetchJson(
            new Request(endpoints.url("userinfo_endpoint"), "Bearer " + accessToken, null)));
  }

  private static Map<String, Object> requireSubject(String subject, Map<String, Object> claims) {
    if (!subject.equals(claims.get("sub"))) {
      throw ApiException.unauthorized("The provider's response is for a different user");
    }
    return claims;
  }

  private Request tokenRequest(Map<String, String> grant) throws InterruptedException {
    var fields = new HashMap<>(grant);
    String authorization = null;
    String secret = settings.clientSecret();
    String methods = "token_endpoint_auth_methods_supported";
    if (secret == null) {
      fields.put("client_id", settings.clientId());
    } else if (endpoints.lists(methods, "client_secret_post")
        && !endpoints.lists(methods, "client_secret_basic")) {
      fields.putAll(Map.of("client_id", settings.clientId(), "client_secret", secret));
    } else {
      // RFC 6749, 2.3.1 requires URL encoding here
      String both = encode(settings.clientId()) + ":" + encode(secret);
      authorization = "Basic " + Base64.getEncoder().encodeToString(both.getBytes(UTF_8));
    }
    return new Request(endpoints.url("token_endpoint"), authorization, form(fields));
  }

  private static String form(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + encode(field.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }
}
