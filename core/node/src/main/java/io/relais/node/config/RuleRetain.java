package io.relais.node.config;

/// The messages to which an access rule applies, selected by their retain flag.
public enum RuleRetain {
  ANY,
  ONLY,
  NEVER
}
