package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// A request to find out which of the given users, settings or other entries are declared, which
/// means that `relais ctl apply` manages them from YAML files. Accepted by `POST
/// /api/v1/declared/lookup`, which returns the names of the declared entries.
///
/// @param kind The kind of entry that the names refer to.
/// @param names The names of the entries, or the IDs of API keys. Access rules and listeners are
///   each declared as a whole list, so for these two kinds, either all names or none are returned.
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
    /// Boards, which are dashboard pages with charts and current values.
    @JsonProperty("boards")
    BOARDS,
    /// Data rules, which turn MQTT messages into time series points.
    @JsonProperty("data-rules")
    DATA_RULES,
    /// Sinks, which write the output of data rules to external systems, such as InfluxDB or Kafka.
    @JsonProperty("sinks")
    SINKS,
    /// Sources, which read records from systems such as Kafka, and publish them as MQTT messages.
    @JsonProperty("sources")
    SOURCES,
    /// Bridges to other MQTT brokers.
    @JsonProperty("bridges")
    BRIDGES,
    /// Named queues, which clients consume by subscribing to `$queue/NAME/FILTER`.
    @JsonProperty("queues")
    QUEUES,
    /// Streams, which record messages so that clients can replay them.
    @JsonProperty("streams")
    STREAMS,
    /// Webhooks.
    @JsonProperty("webhooks")
    WEBHOOKS,
    /// The list of listeners.
    @JsonProperty("listeners")
    LISTENERS,
    /// Tenants, which are groups of clients with their own topics and client IDs.
    @JsonProperty("tenants")
    TENANTS,
    /// Settings, named as in `GET /api/v1/configuration`, such as `limits.queue-messages` or
    /// `webhooks.0.url`.
    @JsonProperty("settings")
    SETTINGS,
    /// Custom devices, by key.
    @JsonProperty("devices")
    DEVICES
  }
}
