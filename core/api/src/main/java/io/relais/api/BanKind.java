package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// What a [Ban] matches. In patterns, `*` matches any sequence of characters and `?` matches one
/// character.
public enum BanKind {
  /// An exact client ID.
  @JsonProperty("client")
  CLIENT,
  /// An exact user name.
  @JsonProperty("user")
  USER,
  /// An IP address, or a CIDR range such as `10.0.0.0/8`.
  @JsonProperty("address")
  ADDRESS,
  /// A pattern for client IDs.
  @JsonProperty("client-pattern")
  CLIENT_PATTERN,
  /// A pattern for user names.
  @JsonProperty("user-pattern")
  USER_PATTERN
}
