package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A client that might connect. Passwords are not asked for.
///
/// @param clientId null: the broker makes one up
/// @param address where it comes from; null: this machine
/// @param listener by its name, as in `GET /api/v1/listeners`; null: the first
public record ExplainConnect(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String listener) {
  /// As in release 5b12257.
  public ExplainConnect(
      @Nullable String clientId, @Nullable String username, @Nullable String listener) {
    this(clientId, username, null, listener);
  }
}
