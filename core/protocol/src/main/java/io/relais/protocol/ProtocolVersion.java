package io.relais.protocol;

/// The MQTT versions, which differ in their packet formats. Code that supports several versions
/// takes the version as an argument.
public enum ProtocolVersion {
  MQTT_3_1(3, "MQIsdp", "3.1"),
  MQTT_3_1_1(4, "MQTT", "3.1.1"),
  MQTT_5(5, "MQTT", "5.0");

  private final int level;
  private final String protocolName;
  private final String label;

  ProtocolVersion(int level, String protocolName, String label) {
    this.level = level;
    this.protocolName = protocolName;
    this.label = label;
  }

  /// The protocol level in CONNECT, without bit 0x80, which a client sets to identify itself as a
  /// bridge.
  public int level() {
    return level;
  }

  public String protocolName() {
    return protocolName;
  }

  /// The usual name: `3.1`, `3.1.1` or `5.0`.
  public String label() {
    return label;
  }

  public boolean isV5() {
    return this == MQTT_5;
  }
}
