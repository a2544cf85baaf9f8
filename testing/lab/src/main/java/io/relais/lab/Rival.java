package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Takes over its own session again and again. Each time, it then tries to use the old connection.
///
/// Owner: its thread.
final class Rival {
  /// A node that knows of the takeover closes at once. One that does not may be slow to commit.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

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

  /// Publishes a retained message, because only the owner of a session may store anything.
  private void use(Connection old, int number) throws IOException {
    client.record(Kind.USING, number, old.node());
    old.send(new Packet.Publish(false, 1, true, "lab/rival", 1, Properties.NONE, new byte[1]));
    if (old.receive(System.nanoTime() + ANSWER_MAX.toNanos()) instanceof Packet.Puback ack
        && !ack.reason().isError()) {
      client.record(Kind.USED, number, old.node());
    }
  }
}
