package io.relais.node.config;

/// Whether an access rule allows or denies an action.
public enum RuleEffect {
  ALLOW,
  DENY
}
