package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// The permissions of an account or API key. An `administrator` can do everything that an
/// `operator` can, and an `operator` everything that a `viewer` can.
public enum Role {
  /// Can do everything, including managing accounts, API keys, MQTT users, access rules and the
  /// rest of the configuration.
  @JsonProperty("administrator")
  ADMINISTRATOR,
  /// Can operate the broker: disconnect and ban clients, publish, subscribe, record traces of
  /// client traffic, and ask Relais to explain how it handles a packet. Can also delete data, such
  /// as sessions, queues and retained messages.
  @JsonProperty("operator")
  OPERATOR,
  /// Has read-only access to nodes, clients, subscriptions, retained messages, metrics, alarms and
  /// recorded time series.
  @JsonProperty("viewer")
  VIEWER;

  /// Returns whether this role has all permissions of `other`.
  public boolean includes(Role other) {
    return compareTo(other) <= 0;
  }
}
