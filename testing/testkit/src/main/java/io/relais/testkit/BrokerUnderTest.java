package io.relais.testkit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A broker that tests connect to. The system property `relais.test.broker` selects the broker for
/// the shared tests: unset for Relais in this JVM, `process` for Relais in a separate process,
/// `mosquitto` for Debian's mosquitto, or `HOST:PORT` for a broker that is already running (a
/// comma-separated list for a cluster). Running against other brokers shows whether a test demands
/// more than the standard does.
public interface BrokerUnderTest extends AutoCloseable {
  /// Returns the address of the broker's plain TCP listener.
  InetSocketAddress tcp();

  /// Returns the node that the connection with this number should use. A cluster assigns its nodes
  /// round-robin.
  default BrokerUnderTest node(int number) {
    return this;
  }

  /// Returns the listener of another tenant if the test clients belong to a tenant, and is empty
  /// otherwise.
  default Optional<BrokerUnderTest> neighbour() {
    return Optional.empty();
  }

  /// The prefix that the broker adds to the topics of the tests; empty outside a tenant.
  default String mountPoint() {
    return "";
  }

  @Override
  void close();

  /// Starts Relais within this JVM. The test kit depends only on the protocol module of Relais, so
  /// a module whose tests need an embedded broker provides an implementation through
  /// `ServiceLoader`.
  interface Embedding {
    BrokerUnderTest start();

    /// Starts three nodes of one cluster.
    BrokerUnderTest startCluster();

    /// Starts a node on which the test clients belong to a tenant. The node also has a second
    /// tenant, which [#neighbour] returns.
    BrokerUnderTest startInTenant();
  }

  /// Returns the [Embedding] service. The result is empty if `relais.test.broker` names another
  /// broker, or if no module provides the service.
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

  /// Returns the broker's recent output for failure reports, or null if the tests did not start the
  /// broker process.
  default @Nullable String output() {
    return null;
  }

  /// An external broker, which the tests neither start nor stop.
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
      // the tests did not start this broker, so they do not stop it
    }
  }
}
