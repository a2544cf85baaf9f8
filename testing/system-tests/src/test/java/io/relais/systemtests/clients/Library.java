package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1;
import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.protocol.ProtocolVersion;
import java.util.List;

/// The client libraries that Relais is tested with, and what each of them supports.
enum Library {
  LIBMOSQUITTO("libmosquitto"),
  PAHO_C("Paho C"),
  PAHO_PYTHON("Paho Python, threaded"),
  PAHO_PYTHON_ASYNCIO("Paho Python, asyncio"),
  PAHO_JAVA("Paho Java"),
  MQTT_JS("MQTT.js"),
  HIVEMQ("HiveMQ MQTT Client");

  private final String label;

  Library(String label) {
    this.label = label;
  }

  List<ProtocolVersion> protocolVersions() {
    return this == HIVEMQ ? List.of(MQTT_3_1_1, MQTT_5) : List.of(MQTT_3_1, MQTT_3_1_1, MQTT_5);
  }

  List<Transport> transports() {
    return this == LIBMOSQUITTO
        ? List.of(Transport.TCP, Transport.TLS)
        : List.of(Transport.values());
  }

  /// Whether the library is a Debian package. The versions of the other libraries are set in the
  /// POM and in `package.json`.
  boolean isFromDebian() {
    return this != PAHO_JAVA && this != MQTT_JS && this != HIVEMQ;
  }

  /// Whether an application can receive further messages before it acknowledges the first.
  boolean hasManualAcknowledgement() {
    return this == PAHO_JAVA || this == HIVEMQ;
  }

  /// Whether the library repeats its subscriptions when it reconnects with a clean session.
  boolean resubscribes() {
    return this == MQTT_JS || this == HIVEMQ;
  }

  @Override
  public String toString() {
    return label;
  }
}
