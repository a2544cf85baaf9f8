package io.relais.connectors.kafka;

/// Holds the type that the key `sasl` has for programs.
public final class Kafka {
  public enum Sasl {
    PLAIN,
    SCRAM_SHA_256,
    SCRAM_SHA_512,
    OAUTHBEARER
  }

  private Kafka() {}
}
