package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/// A request to change the password of the signed-in account, which also ends the account's other
/// sessions. Accepted by `PUT /api/v1/session/password`.
///
/// @param current The current password. Required, so it must not be null.
/// @param wanted The new password, 8 to 1,024 characters, which must differ from `current`.
///   Required, so it must not be null.
public record PasswordChange(
    @Nullable String current, @JsonProperty("new") @Nullable String wanted) {
  /// Returns a string without the passwords, so that logs never contain them.
  @Override
  public String toString() {
    return "PasswordChange[]";
  }
}
