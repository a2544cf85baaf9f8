package io.relais.api;

/// The beginning of a sign-in with OpenID Connect. The browser keeps it until it returns.
///
/// @param url where the browser goes now
/// @param redirectUri where it returns to, with a code
/// @param state must come back with the code
/// @param verifier a secret, without which the code is useless
public record SingleSignOnStart(String url, String redirectUri, String state, String verifier) {
  @Override
  public String toString() {
    return "SingleSignOnStart[" + redirectUri + "]";
  }
}
