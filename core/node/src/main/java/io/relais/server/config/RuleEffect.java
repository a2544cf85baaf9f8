package io.relais.server.config;

/// Whether an access rule allows or denies an action.
public enum RuleEffect {
  ALLOW,
  DENY
}
