package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A client that repeatedly takes over its own session, and each time tries to use the old
/// connection.
///
/// Owner: the client's thread.
final class Rival {
  /// How long to wait for a response on the old connection. A node that knows of the takeover
  /// closes the connection at once, but a node that does not know may be slow to commit.
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  private final Client client;
  private @Nullable Connection owner;
  private int connections;

  Rival(Client client) {
    this.client = client;
  }

  void visit() throws IOException {
    Connection next = client.resume();
    connections++;
    try (Connection old = owner) {
      owner = next;
      if (old != null) {
        use(old, connections - 1);
      }
    }
  }

  /// Tries to publish a retained message on the old connection, and records it if the node accepts
  /// the message. A retained message must be stored, and only the current owner of a session may
  /// store anything.
  private void use(Connection old, int number) throws IOException {
    client.record(Kind.USING, number, old.node());
    old.send(new Packet.Publish(false, 1, true, "lab/rival", 1, Properties.NONE, new byte[1]));
    if (old.receive(System.nanoTime() + RESPONSE_TIMEOUT.toNanos()) instanceof Packet.Puback ack
        && !ack.reason().isError()) {
      client.record(Kind.USED, number, old.node());
    }
  }
}
