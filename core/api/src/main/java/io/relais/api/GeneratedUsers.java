package io.relais.api;

import java.util.List;

/// MQTT users with newly generated passwords, which cannot be retrieved again. Returned by `POST
/// /api/v1/users/generate`.
///
/// @param users The users that were created or replaced, in the order of the request.
/// @param refusals One entry for each user that was refused. Its `line` is the user's position in
///   the request, counted from 1.
public record GeneratedUsers(List<GeneratedUser> users, List<UsersImported.Refusal> refusals) {
  /// The credentials with which a device logs in.
  ///
  /// @param username The user name.
  /// @param password The generated password, in plain text.
  public record GeneratedUser(String username, String password) {
    /// Returns the user name, without the password.
    @Override
    public String toString() {
      return "GeneratedUser[" + username + "]";
    }
  }
}
