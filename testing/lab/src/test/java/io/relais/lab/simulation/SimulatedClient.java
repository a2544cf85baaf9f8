package io.relais.lab.simulation;

import io.relais.lab.Event.Kind;
import io.relais.lab.Topics;
import io.relais.storage.Message;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The parts that all simulated clients share: a name under which their events are recorded, and
/// methods to connect to random nodes.
record SimulatedClient(SimulatedCluster cluster, String name) {
  /// The session expiry. It is longer than any simulation run. It is shorter than an injected clock
  /// jump, to test that a jump does not make sessions expire.
  private static final int EXPIRY_SECONDS = 3_600;

  private static final int VISIT_MILLIS_MAX = 12_000;
  private static final int RECONNECT_MILLIS_MAX = 600;

  static Message message(String topic, int number) {
    return Message.of(
        topic,
        ByteBuffer.allocate(Integer.BYTES).putInt(number).array(),
        Topics.qos(topic),
        topic.startsWith(Topics.RETAINED));
  }

  static int number(Message message) {
    return ByteBuffer.wrap(message.payload()).getInt();
  }

  void record(Kind kind, int number, String text) {
    cluster.history.record(name, kind, number, text);
  }

  /// Opens a connection, which the client drops at a random time.
  SimulatedConnection dial(String clientId) {
    var connection = new SimulatedConnection(cluster, cluster.anyNode(), clientId);
    cluster.scheduler.after(cluster.scheduler.random.nextInt(VISIT_MILLIS_MAX), connection::close);
    return connection;
  }

  /// Connects with this client's persistent session.
  SimulatedConnection resume(Consumer<SimulatedConnection> connected) {
    SimulatedConnection connection = dial(name);
    connection.connect(
        EXPIRY_SECONDS,
        null,
        claimed -> {
          record(Kind.CONNECTED, claimed.sessionPresent() ? 1 : 0, connection.node.name);
          connected.accept(connection);
        });
    return connection;
  }

  /// Opens a connection with `visit`, and opens another whenever the previous one has closed.
  void keepReconnecting(Supplier<SimulatedConnection> visit) {
    visit
        .get()
        .whenClosed(
            () ->
                cluster.scheduler.after(
                    cluster.scheduler.random.nextInt(RECONNECT_MILLIS_MAX),
                    () -> keepReconnecting(visit)));
  }
}
