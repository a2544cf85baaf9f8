package io.relais.connectors.kafka;

/// Holds the enum that programs use for the `sasl` setting.
public final class Kafka {
  public enum Sasl {
    PLAIN,
    SCRAM_SHA_256,
    SCRAM_SHA_512,
    OAUTHBEARER
  }

  private Kafka() {}
}
