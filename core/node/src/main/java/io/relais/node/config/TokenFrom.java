package io.relais.node.config;

/// The field of CONNECT that contains the token.
public enum TokenFrom {
  PASSWORD,
  USERNAME
}
