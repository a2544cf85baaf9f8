package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// The permissions of an account or API key. An `administrator` can do everything that an
/// `operator` can, and an `operator` everything that a `viewer` can.
public enum Role {
  /// Can do everything, including managing accounts, API keys, MQTT users, rules and the
  /// configuration.
  @JsonProperty("administrator")
  ADMINISTRATOR,
  /// Can run the broker: disconnect and ban clients, publish, subscribe, and use the explain and
  /// trace tools.
  @JsonProperty("operator")
  OPERATOR,
  /// Has read-only access to nodes, clients, subscriptions, retained messages, metrics, alarms and
  /// the history.
  @JsonProperty("viewer")
  VIEWER;

  /// Returns whether this role has all permissions of `other`.
  public boolean includes(Role other) {
    return compareTo(other) <= 0;
  }
}
