package io.relais.broker.connection;

import io.relais.broker.listener.Listener;
import io.relais.broker.listener.ListenerSettings;
import io.relais.broker.listener.RelayedClient;
import io.relais.broker.settings.AckLevel;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An open listener of a broker.
///
/// Owner: one thread at a time may open, change and close the listener. Each connection reads the
/// listener's settings once, when it starts.
public final class OpenListener {
  private final boolean ofBridge;
  private volatile AckLevel ackLevel;
  private volatile boolean closed;
  private @Nullable Listener listener;

  public OpenListener(AckLevel ackLevel, boolean ofBridge) {
    this.ofBridge = ofBridge;
    this.ackLevel = ackLevel;
  }

  public void opened(Listener bound) {
    listener = bound;
  }

  public Listener listener() {
    if (listener == null) {
      throw new IllegalStateException("The listener is not open yet");
    }
    return listener;
  }

  public AckLevel ackLevel() {
    return ackLevel;
  }

  /// Whether the listener's only client is a bridge of this node. See [Broker#connectBridge].
  public boolean isOfBridge() {
    return ofBridge;
  }

  /// Whether the listener has been closed to new connections.
  public boolean isClosed() {
    return closed;
  }

  /// Closes the listener for new connections.
  public void close() {
    closed = true;
    listener().close();
  }

  /// Temporarily closes the listening socket, or reopens it. Blocks, so it must not be called on an
  /// event loop. See [Listener#setAccepting].
  public void setAccepting(boolean accepts) throws IOException {
    listener().setAccepting(accepts);
  }

  /// Connects a socket to this WebSocket listener, on behalf of a browser that cannot reach the
  /// listener's port. Blocks, so it must not be called on an event loop. See
  /// [Listener#connectRelay].
  public void connectRelay(Socket socket, RelayedClient client)
      throws IOException, InterruptedException {
    listener().connectRelay(socket, client);
  }

  public ListenerSettings settings() {
    return listener().settings();
  }

  /// The address, with the actual port if port 0 was configured.
  public SocketAddress address() {
    return listener().address();
  }

  /// Returns the number of open connections on this listener.
  public int connections() {
    return listener().connections();
  }

  /// Changes settings that do not require a new socket. They apply to new connections.
  ///
  /// @param newSettings settings for which [ListenerSettings#needsNoOtherSocket] is true
  public void change(ListenerSettings newSettings, AckLevel level) {
    listener().change(newSettings);
    ackLevel = level;
  }

  /// Returns the certificate chain that new clients receive, or an empty list without TLS.
  public List<X509Certificate> chain() {
    return listener().chain();
  }
}
