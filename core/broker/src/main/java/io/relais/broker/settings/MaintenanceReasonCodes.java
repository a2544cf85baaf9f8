package io.relais.broker.settings;

import io.relais.protocol.ProtocolVersion;

/// Which clients get a CONNACK or DISCONNECT with a reason code when a node is temporarily unable
/// to serve them. The other clients see only that the connection closes. Many client libraries give
/// up after a reason code, but reconnect after a closed connection.
public enum MaintenanceReasonCodes {
  NEVER,
  MQTT_5,
  ALWAYS;

  public boolean areSentTo(ProtocolVersion version) {
    return switch (this) {
      case NEVER -> false;
      case MQTT_5 -> version.isV5();
      case ALWAYS -> true;
    };
  }
}
