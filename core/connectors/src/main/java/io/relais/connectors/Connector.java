package io.relais.connectors;

import io.relais.server.config.BridgeConfiguration;
import java.io.IOException;
import java.util.Locale;

/// The settings of a bridge or a source. Implementations are values: if two are equal, a running
/// one continues.
public interface Connector {
  /// The keys of an entry in `bridges`.
  interface Settings extends BridgeConfiguration {
    @Override
    Connector connector();

    /// Signs in at the other server and leaves again. A running bridge does not notice it.
    ///
    /// @return what has answered
    /// @throws IOException with a message for operators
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

  /// Bridges and sources have separate names.
  record Id(Kind kind, String name) {
    @Override
    public String toString() {
      return kind.word() + " " + name;
    }
  }

  /// As in the configuration, like `kafka`.
  String type();

  /// The other server, without secrets.
  String address();

  /// The server of a bridge. A source has only an [#address].
  default Remote remote() {
    throw new UnsupportedOperationException("Only a bridge has this; use address()");
  }

  /// Does what must be done before clients publish. It must not wait for the other server.
  default void prepare(ConnectorThread thread) throws IOException, InterruptedException {}

  /// Called once for each thread. It must not wait or connect.
  Attempts open(ConnectorThread thread);

  /// Makes a single attempt.
  default void run(ConnectorThread thread) throws IOException, InterruptedException {
    open(thread).run();
  }

  /// A running connector. It can remember something from one attempt to the next.
  interface Attempts {
    /// Connects, and moves messages as long as [ConnectorThread#isActive]. If it returns earlier,
    /// it is called again at once.
    ///
    /// @throws IOException with a message for operators. It is called again after a pause
    void run() throws IOException, InterruptedException;
  }
}
