package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// A request to find out which of the given entries `relais ctl apply` manages. Accepted by `POST
/// /api/v1/declared/lookup`, which returns the names that are declared.
///
/// @param kind The kind of entry that the names refer to.
/// @param names The names of the entries, or the IDs of API keys. Access rules and listeners are
///   declared as a whole list, so the result is the same for any name.
public record DeclaredLookup(Kind kind, List<String> names) {

  /// The kind of entry to look up.
  public enum Kind {
    /// MQTT users.
    @JsonProperty("users")
    USERS,
    /// The list of access rules.
    @JsonProperty("access-rules")
    ACCESS_RULES,
    /// API keys, by ID.
    @JsonProperty("api-keys")
    API_KEYS,
    /// Notification channels.
    @JsonProperty("channels")
    CHANNELS,
    /// Boards.
    @JsonProperty("boards")
    BOARDS,
    /// Data rules.
    @JsonProperty("data-rules")
    DATA_RULES,
    /// Sinks.
    @JsonProperty("sinks")
    SINKS,
    /// Sources.
    @JsonProperty("sources")
    SOURCES,
    /// Bridges.
    @JsonProperty("bridges")
    BRIDGES,
    /// Queues.
    @JsonProperty("queues")
    QUEUES,
    /// Streams.
    @JsonProperty("streams")
    STREAMS,
    /// Webhooks.
    @JsonProperty("webhooks")
    WEBHOOKS,
    /// The list of listeners.
    @JsonProperty("listeners")
    LISTENERS,
    /// Tenants.
    @JsonProperty("tenants")
    TENANTS,
    /// Settings, named as in `GET /api/v1/configuration`, such as `limits.queue-messages` or
    /// `webhooks.0.url`.
    @JsonProperty("settings")
    SETTINGS
  }
}
