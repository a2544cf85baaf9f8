package io.relais.api;

import java.util.List;

/// Users with generated passwords. Nobody can see the passwords again.
///
/// @param users in the order of the request
/// @param refusals one for each user that was refused. Its line is its place in the request
public record GeneratedUsers(List<GeneratedUser> users, List<UsersImported.Refusal> refusals) {
  /// What a device needs to log in.
  public record GeneratedUser(String username, String password) {
    @Override
    public String toString() {
      return "GeneratedUser[" + username + "]";
    }
  }
}
