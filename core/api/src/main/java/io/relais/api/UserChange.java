package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to create an MQTT user with `POST /api/v1/users`, or to change one with `PUT
/// /api/v1/users/{username}`. It never appears in a response.
///
/// @param username The user name, up to 1,024 bytes. Required for a new user. In a change, it must
///   be null, omitted or equal to the name in the path.
/// @param password The password, 8 to 1,024 characters. Required for a new user. If null or omitted
///   in a change, the user keeps the current password, and `groups` is required.
/// @param groups The user's groups, up to 256, which access rules can refer to. If null or omitted,
///   a new user has no groups, and an existing user keeps its groups.
/// @param scram Whether to store the password as a SCRAM verifier, which allows logins with
///   SCRAM-SHA-256 but is easier to crack. It requires `password`. If null or omitted, it is false
///   for a new user, and unchanged for an existing user.
public record UserChange(
    @Nullable String username,
    @Nullable String password,
    @Nullable List<String> groups,
    @Nullable Boolean scram) {

  /// Returns a string with only the user name, so that logs never contain the password.
  @Override
  public String toString() {
    return "UserChange[" + username + "]";
  }
}
