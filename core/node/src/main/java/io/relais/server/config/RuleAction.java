package io.relais.server.config;

/// The actions to which an access rule applies.
public enum RuleAction {
  PUBLISH,
  SUBSCRIBE,
  /// Publishing and subscribing, but not connecting.
  ALL,
  CONNECT
}
