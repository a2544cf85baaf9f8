package io.relais.cli.bench;

import java.net.InetSocketAddress;

/// A server under test.
///
/// @param host the host name as the user entered it, used to verify the certificate
record Server(String host, InetSocketAddress address) {
  int port() {
    return address.getPort();
  }

  @Override
  public String toString() {
    return host + ":" + port();
  }
}
