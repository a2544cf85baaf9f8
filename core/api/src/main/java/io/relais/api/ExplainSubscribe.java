package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A subscription that somebody might make.
///
/// @param listener its name; left out: that of the connected client, or the first one
public record ExplainSubscribe(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String filter,
    @Nullable Integer qos,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String listener) {
  public ExplainSubscribe(
      @Nullable String clientId,
      @Nullable String username,
      @Nullable String address,
      @Nullable String filter,
      @Nullable Integer qos) {
    this(clientId, username, address, filter, qos, null);
  }
}
