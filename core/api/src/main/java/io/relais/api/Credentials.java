package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A request to sign in to the API. Accepted by `POST /api/v1/session`, and never part of a
/// response.
///
/// @param username The account name. If null or omitted, the request is rejected.
/// @param password The password of the account. If null or omitted, the request is rejected.
/// @param staySignedIn Whether the session lasts 30 days instead of 24 hours. If null or omitted,
///   the default is false.
public record Credentials(
    @Nullable String username,
    @Nullable String password,
    @JsonInclude(NON_NULL) @Nullable Boolean staySignedIn) {
  /// Creates credentials for a session that lasts 24 hours.
  public Credentials(@Nullable String username, @Nullable String password) {
    this(username, password, null);
  }

  /// Returns the account name, without the password.
  @Override
  public String toString() {
    return "Credentials[" + username + "]";
  }
}
