package io.relais.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.control.ApiException;
import io.relais.rest.http.Exchange;
import java.util.Base64;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the caller of a request from its `Authorization` header.
///
/// A browser remembers Basic credentials, and sends them even if another website causes the
/// request. So only some read-only endpoints accept them, and never in a cross-site request.
///
/// Owner: any thread.
final class Authenticator {
  private static final String BASIC = "Basic ";

  private final Function<String, @Nullable Caller> callers;

  /// @param callers returns null for a token that is unknown or has expired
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

  private Caller authenticateBasic(Exchange exchange) {
    if (Locality.isOfAnotherSite(exchange) || Locality.isReferredByAnotherSite(exchange)) {
      throw ApiException.unauthorized(
          "Requests from other websites cannot use Basic authentication; send the API key as a bearer token");
    }
    String password = basicPassword(exchange);
    Caller caller = password == null ? null : callers.apply(password);
    if (caller != null && caller.keyId() != null) {
      return caller;
    }
    // Spreadsheets send their credentials only after this challenge.
    exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"relais\"");
    throw ApiException.unauthorized(
        password == null
            ? "Send an API key in the header 'Authorization: Bearer KEY', or as the password of Basic authentication with any user name; other schemes and credentials in the URL are ignored"
            : "The password is not a valid API key; the password of an account does not work here");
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
