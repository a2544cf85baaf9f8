package io.relais.api;

import java.time.Instant;

/// A signed-in session of the REST API, as opposed to an MQTT session. Returned by `POST
/// /api/v1/session` and `POST /api/v1/session/sso`.
///
/// @param token The token to send in the `Authorization: Bearer` header.
/// @param expiresAt When the token expires.
/// @param role The role of the account.
/// @param passwordChangeRequired Whether the account must set a new password with `PUT
///   /api/v1/session/password` before it can use the rest of the API.
public record Session(String token, Instant expiresAt, Role role, boolean passwordChangeRequired) {
  /// Returns a string with only the role, so that logs never contain the token.
  @Override
  public String toString() {
    return "Session[" + role + "]";
  }
}
