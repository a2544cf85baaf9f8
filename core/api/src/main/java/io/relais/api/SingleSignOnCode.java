package io.relais.api;

import org.jspecify.annotations.Nullable;

/// The request that completes an OpenID Connect sign-in after the browser returns from the identity
/// provider. Accepted by `POST /api/v1/session/sso`.
///
/// @param code The authorization code from the identity provider. Required, so it must not be null.
/// @param verifier The `verifier` from the [SingleSignOnStart] that began this sign-in. Required,
///   so it must not be null.
public record SingleSignOnCode(@Nullable String code, @Nullable String verifier) {
  /// Returns a string without the code and the verifier, so that logs never contain them.
  @Override
  public String toString() {
    return "SingleSignOnCode[]";
  }
}
