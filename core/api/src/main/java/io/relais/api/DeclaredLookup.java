package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// A request to find out which of some entries `relais ctl apply` manages.
///
/// @param names the names of the entries, or the IDs of API keys. Access rules and listeners are
///   declared as a whole list, so the result is the same for any name
public record DeclaredLookup(Kind kind, List<String> names) {

  /// What the names refer to.
  public enum Kind {
    @JsonProperty("users")
    USERS,
    @JsonProperty("access-rules")
    ACCESS_RULES,
    @JsonProperty("api-keys")
    API_KEYS,
    @JsonProperty("channels")
    CHANNELS,
    @JsonProperty("boards")
    BOARDS,
    @JsonProperty("data-rules")
    DATA_RULES,
    @JsonProperty("sinks")
    SINKS,
    @JsonProperty("sources")
    SOURCES,
    @JsonProperty("bridges")
    BRIDGES,
    @JsonProperty("queues")
    QUEUES,
    @JsonProperty("streams")
    STREAMS,
    @JsonProperty("webhooks")
    WEBHOOKS,
    @JsonProperty("listeners")
    LISTENERS,
    @JsonProperty("tenants")
    TENANTS,
    /// Named as in `GET /api/v1/configuration`, like `limits.queue-messages` or `webhooks.0.url`.
    @JsonProperty("settings")
    SETTINGS
  }
}
