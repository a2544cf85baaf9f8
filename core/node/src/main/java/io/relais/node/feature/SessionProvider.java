package io.relais.node.feature;

import io.relais.rest.Caller;
import org.jspecify.annotations.Nullable;

/// A feature that signs people in to the API who have no account.
public interface SessionProvider {
  /// For the page to sign in; null: it is not configured.
  @Nullable String name();

  /// Whether a token, or the ID of one, has the form of its sessions.
  boolean owns(String token);

  /// @return null if the token is invalid or has expired
  @Nullable Caller caller(String token);

  void signOut(String tokenId);
}
