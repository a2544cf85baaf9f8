package io.relais.features.signon;

import static java.util.Objects.requireNonNullElse;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.relais.features.signon.Transport.Request;
import io.relais.node.config.OidcConfiguration;
import io.relais.node.config.WebAddress;
import io.relais.runtime.Clock;
import io.relais.runtime.WebService;
import io.relais.runtime.problem.ApiException;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Discovers the endpoints of a provider, and translates the provider's errors into advice for the
/// operator.
///
/// Owner: any thread that may block.
final class ProviderEndpoints {
  private static final Duration DISCOVERY_TTL = Duration.ofMinutes(1);

  /// Thrown when the provider rejects a code or a token.
  static final class RevokedException extends ApiException {
    RevokedException(String reason) {
      super(401, "about:blank", "Unauthorized", reason, List.of(), unauthorized(reason).headers());
    }
  }

  private record Discovered(Map<String, Object> fields, long nanos) {}

  private final OidcConfiguration settings;
  private final Transport transport;
  private final Clock clock;
  private final String issuer;
  private final String internal;
  private volatile @Nullable Discovered discovered;

  ProviderEndpoints(OidcConfiguration settings, Transport transport, Clock clock) {
    this.settings = settings;
    this.transport = transport;
    this.clock = clock;
    issuer = settings.issuer().replaceFirst("/$", "");
    String given = requireNonNullElse(settings.internalUrl(), issuer).replaceFirst("/$", "");
    internal =
        given.equals(origin(given)) ? given + issuer.substring(origin(issuer).length()) : given;
  }

  private static String origin(String url) {
    return url.replaceFirst("(://[^/]+).*", "$1");
  }

  private Map<String, Object> metadata() throws InterruptedException {
    Discovered known = discovered;
    if (known != null && clock.nanos() - known.nanos < DISCOVERY_TTL.toNanos()) {
      return known.fields;
    }
    Map<String, Object> fields =
        fetchJson(Request.get(internal + "/.well-known/openid-configuration"));
    String reportedIssuer = String.valueOf(fields.get("issuer")).replaceFirst("/$", "");
    if (!issuer.equals(reportedIssuer)) {
      throw ApiException.unavailable(
          "The provider reports its issuer as %s, but admin.oidc.issuer is %s; %s"
              .formatted(
                  reportedIssuer,
                  settings.issuer(),
                  reportedIssuer.equals(internal)
                      ? "configure the provider's public address, for example with KC_HOSTNAME for Keycloak"
                      : "use the reported issuer there, and put any internal address in admin.oidc.internal-url"));
    }
    discovered = new Discovered(fields, clock.nanos());
    return fields;
  }

  /// Returns the issuer exactly as it appears in the provider's tokens.
  String issuer() throws InterruptedException {
    return String.valueOf(metadata().get("issuer"));
  }

  boolean has(String name) throws InterruptedException {
    return metadata().containsKey(name);
  }

  boolean lists(String field, String value) throws InterruptedException {
    return metadata().get(field) instanceof List<?> values && values.contains(value);
  }

  String forBrowsers(String name) throws InterruptedException {
    String url = String.valueOf(metadata().get(name));
    String problem = WebAddress.problem(url, settings.insecure());
    if (problem != null) {
      throw ApiException.unavailable("The provider's %s %s".formatted(name, problem));
    }
    return url;
  }

  /// Returns the URL at which this node reaches the named endpoint.
  String url(String name) throws InterruptedException {
    String url = forBrowsers(name);
    if (url.startsWith(issuer + "/")) {
      return internal + url.substring(issuer.length());
    }
    return origin(url).equals(origin(issuer))
        ? origin(internal) + url.substring(origin(url).length())
        : url;
  }

  String redirectOf(String url) throws InterruptedException {
    return transport.send(Request.get(url)).location();
  }

  Map<String, Object> fetchJson(Request request) throws InterruptedException {
    return parse(request, transport.send(request), false);
  }

  /// Sends a request with a refresh token. Dex refuses a revoked or expired token with
  /// `invalid_request` instead of `invalid_grant`. Dex reports its own failures with the same code,
  /// but with status 500, and those must not end a session.
  Map<String, Object> refresh(Request request) throws InterruptedException {
    Transport.Response response = transport.send(request);
    return parse(request, response, response.status() == 400);
  }

  private static Map<String, Object> parse(
      Request request, Transport.Response response, boolean invalidMeansRevoked) {
    if (List.of(400, 401, 403, 404).contains(response.status())
        && String.valueOf(request.authorization()).startsWith("Bearer ")) {
      throw new RevokedException(
          "The provider's UserInfo endpoint rejected the access token. If the token has expired, add"
              + " offline_access to admin.oidc.scopes");
    }
    Map<String, Object> fields;
    try {
      fields = JSONObjectUtils.parse(response.body());
    } catch (ParseException e) { // reported below as an invalid response, without quoting the body
      fields = null;
    }
    if (fields != null
        && fields.get("error") instanceof String error
        && error.matches("\\w{1,64}")) {
      if (invalidMeansRevoked && error.equals("invalid_request")) {
        throw new RevokedException("The provider has refused the refresh token (invalid_request)");
      }
      throw error.equals("invalid_grant")
          ? new RevokedException(explain(error))
          : ApiException.unauthorized(explain(error));
    }
    if (response.status() == 429 || response.status() == 503) {
      throw ApiException.unavailable(
          "The provider at %s is busy or down (status %d); try again later"
              .formatted(WebService.shown(request.url()), response.status()));
    }
    if (fields == null || response.status() != 200) {
      throw ApiException.unavailable(
          "%s does not respond like an OpenID Connect provider (status %d); check admin.oidc.issuer"
              .formatted(WebService.shown(request.url()), response.status()));
    }
    return fields;
  }

  /// Returns a message that tells the operator what to do about a provider's error.
  ///
  /// @param error an RFC 6749 error code, which may come from an untrusted caller
  static String explain(String error) {
    return "The provider says %s; %s"
        .formatted(
            error.matches("\\w{1,64}") ? error : "that the sign-in failed",
            switch (error) {
              case "invalid_client", "unauthorized_client" ->
                  "check admin.oidc.client-id and client-secret, and that the client may use the authorization code flow";
              case "invalid_scope" ->
                  "limit admin.oidc.scopes to the scopes that the provider allows for this client";
              case "unsupported_response_type" -> "let the client use the authorization code flow";
              case "access_denied" ->
                  "the user cancelled, or must be assigned to the client at the provider";
              case "invalid_grant" ->
                  "the code or the provider session is no longer valid, so sign in again";
              default -> "try again, or see the provider's log";
            });
  }
}
