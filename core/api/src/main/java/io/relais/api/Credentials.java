package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A name with a password: what signs in. Never an answer.
///
/// @param staySignedIn whether the session lasts 30 days instead of 24 hours
public record Credentials(
    @Nullable String username,
    @Nullable String password,
    @JsonInclude(NON_NULL) @Nullable Boolean staySignedIn) {
  public Credentials(@Nullable String username, @Nullable String password) {
    this(username, password, null);
  }

  @Override
  public String toString() {
    return "Credentials[" + username + "]";
  }
}
