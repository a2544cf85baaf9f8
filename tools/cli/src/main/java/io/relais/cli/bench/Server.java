package io.relais.cli.bench;

import java.net.InetSocketAddress;

/// A server under test.
///
/// @param host as the user gave it, to check the certificate
record Server(String host, InetSocketAddress address) {
  int port() {
    return address.getPort();
  }

  @Override
  public String toString() {
    return host + ":" + port();
  }
}
