package io.relais.server.config;

/// The versions of IP on which a listener answers.
public enum SocketDomain {
  ANY,
  IPV4,
  IPV6
}
