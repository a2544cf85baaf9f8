package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What makes a user of MQTT, or changes one. Never an answer.
///
/// @param username of a user that is changed it stands in the path and may be left out
/// @param password of a user that is changed null: stays
/// @param groups that rules may name; null: none, or of a user that is changed: they stay
/// @param scram whether to store the password as a SCRAM verifier, which allows logins with
///   SCRAM-SHA-256 but is easier to crack. It needs `password`. null: no, or what the user has now
public record UserChange(
    @Nullable String username,
    @Nullable String password,
    @Nullable List<String> groups,
    @Nullable Boolean scram) {

  /// As in release 5b12257.
  public UserChange(
      @Nullable String username, @Nullable String password, @Nullable List<String> groups) {
    this(username, password, groups, null);
  }

  @Override
  public String toString() {
    return "UserChange[" + username + "]";
  }
}
