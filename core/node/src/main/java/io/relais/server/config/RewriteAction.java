package io.relais.server.config;

/// The actions to which a topic rewrite rule applies.
public enum RewriteAction {
  PUBLISH,
  SUBSCRIBE,
  ALL
}
