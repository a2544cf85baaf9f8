package io.relais.systemtests.clients;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The options that a test sets on an MQTT client library, apart from automatic reconnect.
///
/// @param ports the broker's ports on the loopback address. Only Paho Java, MQTT.js and HiveMQ's
///   client accept more than one
/// @param caFile the certificate to trust, as a PEM file
/// @param manualAcknowledgement whether messages stay unacknowledged until
///   [Driver#acknowledgeOldest] is called
record ConnectOptions(
    Setup setup,
    List<Integer> ports,
    Path caFile,
    String clientId,
    boolean manualAcknowledgement,
    @Nullable Will will,
    @Nullable Login login) {
  static final String HOST = "127.0.0.1";

  private static final long SESSION_EXPIRY_SECONDS = 600;
  private static final AtomicInteger NAMES = new AtomicInteger();

  /// A will at QoS 1.
  record Will(String topic, String payload) {}

  record Login(String username, String password) {}

  /// Options with a new client ID.
  static ConnectOptions of(Setup setup, int port, Path caFile) {
    return new ConnectOptions(setup, List.of(port), caFile, uniqueName(), false, null, null);
  }

  /// A client ID or topic level that no other test in this JVM uses.
  static String uniqueName() {
    return "n" + NAMES.incrementAndGet();
  }

  ConnectOptions withPorts(List<Integer> others) {
    return new ConnectOptions(setup, others, caFile, clientId, manualAcknowledgement, will, login);
  }

  ConnectOptions withManualAcknowledgement() {
    return new ConnectOptions(setup, ports, caFile, clientId, true, will, login);
  }

  ConnectOptions withWill(String topic, String payload) {
    return new ConnectOptions(
        setup, ports, caFile, clientId, manualAcknowledgement, new Will(topic, payload), login);
  }

  ConnectOptions withLogin(String username, String password) {
    return new ConnectOptions(
        setup, ports, caFile, clientId, manualAcknowledgement, will, new Login(username, password));
  }

  /// Returns the session expiry in seconds, or 0 for a clean session.
  long sessionExpirySeconds() {
    return setup.persistent() ? SESSION_EXPIRY_SECONDS : 0;
  }

  /// Returns the server URIs in the format that Paho Java uses.
  String[] uris() {
    Transport transport = setup.transport();
    String path = transport.webSocket() ? "/mqtt" : "";
    return ports.stream()
        .map(port -> "%s://%s:%d%s".formatted(transport.scheme(), HOST, port, path))
        .toArray(String[]::new);
  }
}
