package io.relais.node.config;

/// The actions to which a topic rewrite rule applies.
public enum RewriteAction {
  PUBLISH,
  SUBSCRIBE,
  ALL
}
