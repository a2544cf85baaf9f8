package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An MQTT user in the JSON array that `POST /api/v1/users/import` accepts with `format=json`. It
/// never appears in a response.
///
/// @param username The user name, up to 1,024 bytes. If null or omitted, the entry is refused.
/// @param password The password in plain text, 8 to 1,024 characters. If null or omitted,
///   `passwordHash` is required.
/// @param passwordHash A password hash as `relais passwd` or `mosquitto_passwd` writes it, or a
///   PostgreSQL SCRAM verifier. It cannot be combined with `password`. If null or omitted,
///   `password` is required.
/// @param groups The user's groups, up to 256. If null or omitted, a new user has no groups, and a
///   replaced user keeps its groups.
public record ImportedUser(
    @Nullable String username,
    @Nullable String password,
    @Nullable String passwordHash,
    @Nullable List<String> groups) {
  /// Returns a string with only the user name, so that logs never contain the password or its hash.
  @Override
  public String toString() {
    return "ImportedUser[" + username + "]";
  }
}
