package io.relais.testkit;

import io.relais.protocol.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The clients of one test. Their connections are closed when the test ends, and no other test uses
/// their IDs and topics, so tests can share a broker.
///
/// Owner: the test thread.
public final class Clients implements AutoCloseable {
  private static final AtomicInteger TESTS = new AtomicInteger();
  private static final String RUN = Long.toString(System.nanoTime() & 0xFFFFF, 36);

  private final BrokerUnderTest broker;
  private final int test = TESTS.incrementAndGet();
  private final String prefix = "t" + RUN + "x" + test;
  private final List<MqttSocket> sockets = new ArrayList<>();
  private @Nullable Neighbour neighbour;
  private int ids;
  private int topics;

  public Clients(BrokerUnderTest broker) {
    this.broker = broker;
  }

  public BrokerUnderTest broker() {
    return broker;
  }

  /// Returns a unique client ID of at most 23 letters and digits.
  public String id() {
    String id = prefix + "c" + ++ids;
    neighbour().ifPresent(tenant -> tenant.useClientId(id));
    return id;
  }

  /// Returns a unique topic such as `t1/3`. It has two levels, and no other topic is below it.
  public String topic() {
    String topic = prefix + "/" + ++topics;
    neighbour().ifPresent(tenant -> tenant.useTopic(topic));
    return topic;
  }

  private Optional<Neighbour> neighbour() {
    if (neighbour == null) {
      neighbour =
          broker
              .neighbour()
              .map(listener -> new Neighbour(listener::link, prefix + "n"))
              .orElse(null);
    }
    return Optional.ofNullable(neighbour);
  }

  /// Opens a TCP connection without sending anything. In a cluster, each new connection goes to the
  /// next node.
  public MqttSocket open(ProtocolVersion version) {
    return over(broker.node(test + sockets.size()).link(), version);
  }

  /// Like [#open], but uses the given link, which is closed when the test ends.
  public MqttSocket over(Link link, ProtocolVersion version) {
    // start the second tenant's clients even if the test never calls id() or topic()
    var _ = neighbour();
    // A, B, ..., Z, A1, B1, ...
    int n = sockets.size();
    String name = (char) ('A' + n % 26) + (n < 26 ? "" : String.valueOf(n / 26));
    MqttSocket socket = new MqttSocket(name, link, version);
    sockets.add(socket);
    return socket;
  }

  /// Connects a client with a unique ID and a session that ends with the connection.
  public MqttSocket connected(ProtocolVersion version) {
    return connected(version, options -> options);
  }

  public MqttSocket connected(ProtocolVersion version, UnaryOperator<Connecting> customizer) {
    MqttSocket socket = open(version);
    socket.connect(id(), customizer);
    return socket;
  }

  /// Adds the packets that these clients exchanged with the broker to the report of a failed test.
  public void explain(Throwable failure) {
    List<String> conversations = new ArrayList<>();
    for (MqttSocket socket : sockets) {
      conversations.add(socket.conversation());
    }
    failure.addSuppressed(new Conversations(String.join("\n\n", conversations)));
  }

  /// The exchanged packets, wrapped in a throwable without a stack trace so that test reports show
  /// them.
  private static final class Conversations extends Throwable {
    private static final long serialVersionUID = 1L;

    Conversations(String conversations) {
      super("what was said:\n" + conversations, null, false, false);
    }
  }

  @Override
  public void close() {
    sockets.forEach(MqttSocket::close);
    Neighbour finished = neighbour;
    neighbour = null;
    if (finished != null) {
      finished.close();
    }
  }
}
