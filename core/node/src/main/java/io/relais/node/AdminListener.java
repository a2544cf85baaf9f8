package io.relais.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Serves the dashboard and the REST API of a node. A plugin provides it.
public interface AdminListener extends AutoCloseable {
  interface Launcher {
    /// Opens the listener. Called before the MQTT listeners open.
    ///
    /// @throws IOException with a message that names the address and the problem
    AdminListener open(Node node) throws IOException;
  }

  /// The address, with the actual port if port 0 was configured.
  InetSocketAddress bound();

  /// A line that tells the person who started the node how to sign in for the first time. It may
  /// contain a password, so do not log it. Null if somebody has signed in before.
  @Nullable String firstSignIn();

  /// Whether the node is ready for new clients, as reported by `/health/ready`.
  boolean isReady();

  @Override
  void close();
}
