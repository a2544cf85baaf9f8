package io.relais.node.config;

import io.relais.broker.settings.HostPort;

/// The name of a cluster node, and the address at which the other nodes reach it. It is written as
/// a `NAME: HOST:PORT` map entry in a file, and as `NAME=HOST:PORT` elsewhere.
public record Member(String name, HostPort at) {
  public static Member parse(String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw new IllegalArgumentException(
          "has the member '%s'; write NAME=HOST:PORT, like n1=127.0.0.1:7883".formatted(text));
    }
    return new Member(
        text.substring(0, equals).strip(), HostPort.parse(text.substring(equals + 1).strip()));
  }

  @Override
  public String toString() {
    return name + "=" + at;
  }
}
