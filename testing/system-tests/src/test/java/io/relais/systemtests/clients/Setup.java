package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.protocol.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;

/// A client library and the way in which an application uses it to connect.
///
/// @param persistent whether the session outlives the connection
record Setup(Library library, Transport transport, ProtocolVersion version, boolean persistent) {
  /// Returns setups for each library that together cover all pairwise combinations of transport,
  /// MQTT version and session type.
  static List<Setup> pairwise() {
    List<Setup> setups = new ArrayList<>();
    for (Library library : Library.values()) {
      for (Transport transport : library.transports()) {
        // Only Paho Python with asyncio is sensitive to TLS record boundaries, so only this library
        // is tested over secure WebSocket as well as TLS.
        if (transport != Transport.SECURE_WEBSOCKET || library == Library.PAHO_PYTHON_ASYNCIO) {
          setups.add(new Setup(library, transport, MQTT_3_1_1, !transport.secure()));
          setups.add(new Setup(library, transport, MQTT_5, transport.secure()));
        }
      }
    }
    return setups;
  }

  /// Every library with every transport and version that it supports, with a clean session.
  static List<Setup> allClean() {
    List<Setup> setups = new ArrayList<>();
    for (Library library : Library.values()) {
      for (ProtocolVersion version : library.protocolVersions()) {
        for (Transport transport : library.transports()) {
          setups.add(new Setup(library, transport, version, false));
        }
      }
    }
    return setups;
  }

  Setup withPersistentSession() {
    return new Setup(library, transport, version, true);
  }

  @Override
  public String toString() {
    return "%s over %s, MQTT %s, %s session"
        .formatted(
            library, transport.label(), version.label(), persistent ? "persistent" : "clean");
  }
}
