package io.relais.server.config;

/// A node of a cluster by its name, with the address where the others reach it. In a file it is an
/// entry `NAME: HOST:PORT` of a section, elsewhere `NAME=HOST:PORT`.
public record Member(String name, HostPort at) {
  static Member parse(String text) {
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
