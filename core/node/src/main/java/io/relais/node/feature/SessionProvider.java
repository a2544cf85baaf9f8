package io.relais.node.feature;

import io.relais.rest.Caller;
import org.jspecify.annotations.Nullable;

/// A feature that signs people in to the API without a Relais account.
public interface SessionProvider {
  /// Returns the name to show on the sign-in page, or null if the provider is not configured.
  @Nullable String name();

  /// Whether a token or token ID has the format of this provider's sessions.
  boolean owns(String token);

  /// @return null if the token is invalid or has expired
  @Nullable Caller caller(String token);

  void signOut(String tokenId);
}
