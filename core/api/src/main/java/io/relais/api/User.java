package io.relais.api;

import java.util.List;

/// A user of MQTT.
///
/// @param source `store`: made by the API; `file`: of the password file, not to be changed here
/// @param groups that rules may name
/// @param scram whether the user can log in with SCRAM-SHA-256
public record User(String username, String source, List<String> groups, boolean scram) {
  /// As in release 5b12257.
  public User(String username, String source, List<String> groups) {
    this(username, source, groups, false);
  }
}
