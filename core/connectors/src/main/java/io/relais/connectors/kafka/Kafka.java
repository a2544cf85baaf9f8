package io.relais.connectors.kafka;

/// Holds the enum with which embedding programs set the `sasl` setting of a Kafka connection.
public final class Kafka {
  public enum Sasl {
    PLAIN,
    SCRAM_SHA_256,
    SCRAM_SHA_512,
    OAUTHBEARER
  }

  private Kafka() {}
}
