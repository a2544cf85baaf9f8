package io.relais.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.rest.http.Exchange;
import io.relais.runtime.problem.ApiException;
import java.util.Base64;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Identifies the caller of a request from its `Authorization` header.
///
/// A browser remembers Basic credentials, and sends them even if another website triggers the
/// request. So only a few endpoints accept them, and never in a cross-site request.
///
/// Owner: any thread.
final class Authenticator {
  private static final String BASIC = "Basic ";
  private static final String TOKEN = "Token ";
  private static final String NOT_A_KEY =
      "The password is not a valid API key; the password of an account does not work here";

  private final Function<String, @Nullable Caller> callers;

  /// @param callers looks up the caller for a token, and returns null if the token is unknown or
  ///   has expired
  Authenticator(Function<String, @Nullable Caller> callers) {
    this.callers = callers;
  }

  /// @throws ApiException if the credentials are missing or wrong
  Caller authenticate(Exchange exchange, boolean acceptsBasic) {
    String token = ApiRouter.bearerToken(exchange);
    if (token == null && acceptsBasic) {
      return authenticateBasic(exchange);
    }
    if (token == null) {
      throw ApiException.unauthorized(
          "The header 'Authorization: Bearer TOKEN' is missing; get a token with POST"
              + " /api/v1/session");
    }
    Caller caller = callers.apply(token);
    if (caller == null) {
      throw ApiException.unauthorized(
          "This token or API key is unknown or has expired; sign in again");
    }
    return caller;
  }

  /// Like [#authenticate], but also accepts the two other ways in which InfluxDB clients send an
  /// API key: the header `Authorization: Token KEY`, and the URL parameter `p`.
  ///
  /// @param urlScopes the allowed scopes for an API key in the URL. A key with wider permissions is
  ///   rejected there, because proxies can log URLs
  /// @throws ApiException if the credentials are missing or wrong
  Caller authenticateForeign(Exchange exchange, Set<String> urlScopes) {
    String header = exchange.getRequestHeaders().getFirst("Authorization");
    if (header != null && header.regionMatches(true, 0, TOKEN, 0, TOKEN.length())) {
      // Clients of InfluxDB 1.8 send `Token USER:PASSWORD`, so the API key is the part after the
      // last colon, if there is one.
      return apiKey(
          exchange, header.substring(Math.max(TOKEN.length(), header.lastIndexOf(':') + 1)).trim());
    }
    String password = header == null ? FormParameters.password(exchange) : null;
    if (password == null) {
      return authenticate(exchange, true);
    }
    Caller caller = apiKey(exchange, password);
    if (caller.scopes() == null || !urlScopes.containsAll(caller.scopes())) {
      throw ApiException.unauthorized(
          "An API key in the URL must be limited to the scopes %s, because proxies log URLs; create such a key, or use Basic authentication"
              .formatted(String.join(" and ", urlScopes)));
    }
    return caller;
  }

  private Caller apiKey(Exchange exchange, String key) {
    refuseOtherSites(exchange);
    Caller caller = callers.apply(key);
    if (caller == null || caller.keyId() == null) {
      throw ApiException.unauthorized(NOT_A_KEY);
    }
    return caller;
  }

  private static void refuseOtherSites(Exchange exchange) {
    if (Locality.isCrossSite(exchange) || Locality.isReferredByAnotherSite(exchange)) {
      throw ApiException.unauthorized(
          "Requests from other websites must send the API key as a bearer token");
    }
  }

  private Caller authenticateBasic(Exchange exchange) {
    refuseOtherSites(exchange);
    String password = basicPassword(exchange);
    Caller caller = password == null ? null : callers.apply(password);
    if (caller != null && caller.keyId() != null) {
      return caller;
    }
    // Spreadsheets send their credentials only after this challenge.
    exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"relais\"");
    throw ApiException.unauthorized(
        password == null
            ? "Send an API key in the header 'Authorization: Bearer KEY', or as the password of Basic authentication with any user name"
            : NOT_A_KEY);
  }

  private static @Nullable String basicPassword(Exchange exchange) {
    String header = exchange.getRequestHeaders().getFirst("Authorization");
    if (header == null || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return null;
    }
    try {
      var pair =
          new String(Base64.getDecoder().decode(header.substring(BASIC.length()).trim()), UTF_8);
      int colon = pair.indexOf(':');
      return colon < 0 ? null : pair.substring(colon + 1);
    } catch (IllegalArgumentException e) {
      throw ApiException.unauthorized(
          "The Basic credentials are not valid Base64: " + e.getMessage());
    }
  }
}
