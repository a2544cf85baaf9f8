package io.relais.connectors;

import io.relais.broker.administration.BacklogNames;
import io.relais.broker.settings.TopicOptions;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The settings of a bridge, or of a source that imports messages from a system such as Kafka.
/// Implementations are value objects: a running connector keeps running if its new settings equal
/// the old ones.
public interface Connector {
  /// The settings of an entry in `bridges`.
  interface Settings {
    Connector connector();

    /// Says how this bridge defeats entries of `mqtt.topic-options`. Each warning continues a
    /// sentence that begins with the bridge's name.
    default List<String> warnings(List<TopicOptions> options) {
      return List.of();
    }

    /// Logs in to the remote server and disconnects again, without affecting a running bridge.
    ///
    /// @return a description of the server that responded
    /// @throws IOException if the test fails. The message is meant for operators
    default String test() throws IOException, InterruptedException {
      throw new IOException("This kind of bridge cannot be tested");
    }
  }

  enum Kind {
    BRIDGE,
    SOURCE;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Identifies a connector. Bridges and sources have separate namespaces.
  record Id(Kind kind, String name) {
    @Override
    public String toString() {
      return kind.word() + " " + name;
    }
  }

  /// Returns the type as written in the configuration, such as `kafka`.
  String type();

  /// Returns the address of the remote server, without secrets.
  String address();

  /// Tells a bridge that returns from a new bridge with the same name, see [BacklogNames].
  default String fingerprint() {
    return BacklogNames.fingerprint(address(), List.of());
  }

  /// Returns the topic on this broker whose retained message says whether a bridge is connected, or
  /// null if there is none. It matches [Connectors#STATE_FILTER].
  default @Nullable String localStateTopic(String name) {
    return null;
  }

  /// Performs any setup that is needed before clients publish. Must not wait for the remote server.
  default void prepare(ConnectorThread thread) throws IOException, InterruptedException {}

  /// Creates the running connector. Called once per thread. Must not block or connect.
  Attempts open(ConnectorThread thread);

  /// A running connector, which can keep state from one connection attempt to the next.
  interface Attempts {
    /// Connects, and transfers messages while [ConnectorThread#isActive] is true. If this method
    /// returns earlier, it is called again immediately.
    ///
    /// @throws IOException if the attempt fails. The message is meant for operators. The method is
    ///   called again after a pause
    void run() throws IOException, InterruptedException;
  }
}
