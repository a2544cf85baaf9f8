package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// One rule of who may publish and subscribe what, or connect as whom; of a list the first that
/// matches decides.
///
/// @param effect `allow` or `deny`
/// @param action `publish`, `subscribe`, `connect`, or `all` for publishing and subscribing, which
///   is the default
/// @param filter with `%u` for the user name and `%c` for the client id; left out with `connect`
/// @param clientId with `connect`, `%u` in it stands for the user name, and `*` at its end for
///   whatever follows
/// @param address one, or a range like `10.0.0.0/8`
/// @param certificate common name of the client's certificate
/// @param group that the client is in
/// @param maxQos null: 2
/// @param retain publishing with this flag only; null: either
/// @param listener name of the listener that the client has connected to; left out: any
public record Rule(
    @Nullable String effect,
    @Nullable String action,
    @Nullable String filter,
    @Nullable String username,
    @Nullable String clientId,
    @Nullable String address,
    @Nullable String certificate,
    @Nullable String group,
    @Nullable Integer maxQos,
    @Nullable Boolean retain,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String listener) {
  /// A rule for all listeners.
  public Rule(
      @Nullable String effect,
      @Nullable String action,
      @Nullable String filter,
      @Nullable String username,
      @Nullable String clientId,
      @Nullable String address,
      @Nullable String certificate,
      @Nullable String group,
      @Nullable Integer maxQos,
      @Nullable Boolean retain) {
    this(
        effect,
        action,
        filter,
        username,
        clientId,
        address,
        certificate,
        group,
        maxQos,
        retain,
        null);
  }
}
