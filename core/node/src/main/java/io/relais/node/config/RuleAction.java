package io.relais.node.config;

/// The actions to which an access rule applies.
public enum RuleAction {
  PUBLISH,
  SUBSCRIBE,
  /// Publishing and subscribing, but not connecting.
  ALL,
  CONNECT
}
