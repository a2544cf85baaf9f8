package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.Connecting;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// The parts that all test clients share: a name under which their events are recorded, and methods
/// to connect.
///
/// @param number the client's number within its role, such as publisher or subscriber, starting at
///   1
record Client(String role, int number, Options options, History history) {
  /// The session expiry. It is longer than any client stays offline. It is shorter than some of the
  /// injected clock jumps, to test that a jump does not make sessions expire.
  private static final int SESSION_EXPIRY_SECONDS = 3_600;

  String name() {
    return role + number;
  }

  ProtocolVersion version() {
    return number % 2 == 1 ? ProtocolVersion.MQTT_5 : ProtocolVersion.MQTT_3_1_1;
  }

  void record(Kind kind, int value, String text) {
    history.record(name(), kind, value, text);
  }

  /// Returns a builder for a CONNECT packet with a clean session.
  Connecting connecting(String clientId) {
    var builder = new Connecting(version(), clientId).keepAlive(Connection.KEEP_ALIVE_SECONDS);
    if (options.username != null) {
      builder.username(options.username);
    }
    if (options.password != null) {
      builder.password(options.password);
    }
    return builder;
  }

  /// Connects to a random node, like a client behind a load balancer without health checks.
  Connection connect(Connecting builder) throws IOException {
    return new Connection(1 + ThreadLocalRandom.current().nextInt(options.nodes), builder.packet());
  }

  /// Connects with this client's persistent session.
  Connection resume() throws IOException {
    Connecting builder = connecting(name()).resuming();
    Connection connection =
        connect(version().isV5() ? builder.sessionExpiry(SESSION_EXPIRY_SECONDS) : builder);
    record(Kind.CONNECTED, connection.isSessionPresent() ? 1 : 0, connection.node());
    return connection;
  }

  /// Returns a random [System#nanoTime] at which a client that connects now should drop its
  /// connection.
  static long randomDisconnectNanos() {
    int millis = ThreadLocalRandom.current().nextInt(100, 15_000);
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
