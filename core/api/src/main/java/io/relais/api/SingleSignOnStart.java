package io.relais.api;

/// The start of an OpenID Connect sign-in. The browser keeps these values until it returns from the
/// identity provider. Returned by `POST /api/v1/session/sso/start`.
///
/// @param url The identity provider's authorization URL, which the browser must open.
/// @param redirectUri The URL to which the identity provider redirects the browser, with an
///   authorization code.
/// @param state A random value that the identity provider returns with the code. The browser must
///   check that the returned value is the same.
/// @param verifier The secret PKCE code verifier, without which the code cannot be used. Send it
///   with the code in a [SingleSignOnCode].
public record SingleSignOnStart(String url, String redirectUri, String state, String verifier) {
  /// Returns a string with only the redirect URI, so that logs never contain the verifier.
  @Override
  public String toString() {
    return "SingleSignOnStart[" + redirectUri + "]";
  }
}
