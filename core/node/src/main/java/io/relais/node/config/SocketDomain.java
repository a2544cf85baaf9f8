package io.relais.node.config;

/// The IP versions on which a listener accepts connections.
public enum SocketDomain {
  ANY,
  IPV4,
  IPV6
}
