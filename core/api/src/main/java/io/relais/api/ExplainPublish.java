package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A message that somebody might publish.
///
/// @param listener its name; left out: that of the connected client, or the first one
public record ExplainPublish(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String topic,
    @Nullable Integer qos,
    @Nullable Boolean retain,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String listener) {
  public ExplainPublish(
      @Nullable String clientId,
      @Nullable String username,
      @Nullable String address,
      @Nullable String topic,
      @Nullable Integer qos,
      @Nullable Boolean retain) {
    this(clientId, username, address, topic, qos, retain, null);
  }
}
