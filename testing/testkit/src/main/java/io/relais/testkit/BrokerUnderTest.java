package io.relais.testkit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A broker that tests talk to. Which one the shared tests use is said by the system property
/// `relais.test.broker`: absent for Relais in this JVM, `process` for Relais as a program of its
/// own, `mosquitto` for Debian's mosquitto, or `HOST:PORT` for one that runs already (several with
/// commas for a cluster); other brokers show whether a test asks for more than the standard.
public interface BrokerUnderTest extends AutoCloseable {
  /// Where it serves plain TCP.
  InetSocketAddress tcp();

  /// The node for a connection with this number. The nodes of a cluster take turns.
  default BrokerUnderTest node(int number) {
    return this;
  }

  /// If the clients of the tests belong to a tenant, the listener of another tenant.
  default Optional<BrokerUnderTest> neighbour() {
    return Optional.empty();
  }

  /// The prefix that the broker adds to the topics of the tests; empty outside a tenant.
  default String mountPoint() {
    return "";
  }

  @Override
  void close();

  /// Starts Relais within this JVM. The test kit depends on nothing of Relais but its protocol, so
  /// the module whose tests want this provides it as a service.
  interface Embedding {
    BrokerUnderTest start();

    /// Starts three nodes of one cluster.
    BrokerUnderTest startCluster();

    /// Starts a node on which the clients belong to a tenant that has a neighbour.
    BrokerUnderTest startInTenant();
  }

  /// Empty if `relais.test.broker` names another broker, or no module provides one.
  static Optional<Embedding> embedding() {
    return System.getProperty("relais.test.broker", "").isEmpty()
        ? ServiceLoader.load(Embedding.class).findFirst()
        : Optional.empty();
  }

  /// Starts the broker that `relais.test.broker` names.
  static BrokerUnderTest start() {
    String choice = System.getProperty("relais.test.broker", "");
    if (choice.isEmpty()) {
      return embedding().map(Embedding::start).orElseGet(RelaisProcess::start);
    }
    if (choice.equals("process")) {
      return RelaisProcess.start();
    }
    if (choice.equals("mosquitto")) {
      return MosquittoProcess.start();
    }
    return new Elsewhere(Stream.of(choice.split(",")).map(BrokerUnderTest::address).toList());
  }

  private static InetSocketAddress address(String choice) {
    int colon = choice.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException(
          "relais.test.broker is process, mosquitto or HOST:PORT, not " + choice);
    }
    return new InetSocketAddress(
        choice.substring(0, colon), Integer.parseInt(choice.substring(colon + 1)));
  }

  /// Opens a plain TCP connection.
  default Link link() {
    try {
      return Link.tcp(tcp());
    } catch (IOException e) {
      throw new AssertionError("no connection to " + this + ": " + e.getMessage(), e);
    }
  }

  /// What it printed last, for failures; null where it is not ours.
  default @Nullable String output() {
    return null;
  }

  /// One that somebody else started and ends.
  record Elsewhere(List<InetSocketAddress> nodes) implements BrokerUnderTest {
    public Elsewhere(InetSocketAddress tcp) {
      this(List.of(tcp));
    }

    @Override
    public InetSocketAddress tcp() {
      return nodes.getFirst();
    }

    @Override
    public BrokerUnderTest node(int number) {
      return new Elsewhere(nodes.get(number % nodes.size()));
    }

    @Override
    public void close() {
      // not ours
    }
  }
}
