package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An account that signs in to the REST API and the dashboard. MQTT clients log in as a [User]
/// instead. Listed by `GET /api/v1/accounts`, and accepted by `POST /api/v1/accounts` and `PUT
/// /api/v1/accounts/{username}`.
///
/// @param username The account name, with up to 1,024 bytes. Required to create an account. In an
///   update, it must be null, omitted or equal to the name in the path.
/// @param role The role of the account. Required to create an account. If null or omitted in an
///   update, the role is unchanged.
/// @param password The password, with 8 to 1,024 characters. Required to create an account. If null
///   or omitted in an update, the password is unchanged. Always null in responses.
/// @param createdAt When the account was created. Set by the server, and can be null or omitted in
///   requests.
public record Account(
    @Nullable String username,
    @Nullable Role role,
    @Nullable String password,
    @Nullable Instant createdAt) {
  /// Returns the account name and role, without the password.
  @Override
  public String toString() {
    return "Account[%s, %s]".formatted(username, role);
  }
}
