package io.relais.cluster.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls another node for its status ([Presence]) over one persistent connection, because a new
/// connection with its TLS handshake costs far more than the response.
///
/// Owner: the thread that checks on that node. Limits: [#RESPONSES_MAX] responses per connection,
/// so that an expired certificate or a changed IP address is noticed.
final class Watch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watch.class);
  private static final int RESPONSES_MAX = 40;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  private @Nullable Link link;

  void begin(Link opened, int timeoutMillis) throws IOException {
    link = opened;
    opened.socket.setSoTimeout(timeoutMillis);
  }

  /// @return the node's status, or null if there is no connection or the other node has closed it
  /// @throws SocketTimeoutException if the other node is silent
  @Nullable Presence poll() throws SocketTimeoutException {
    if (link == null) {
      return null;
    }
    try {
      link.out.writeByte(0);
      link.out.flush();
      byte[] response = link.read(RESPONSE_BYTES_MAX);
      return Presence.read(new DataInputStream(new ByteArrayInputStream(response)));
    } catch (SocketTimeoutException e) {
      close();
      throw e;
    } catch (IOException e) {
      LOG.trace("The connection that watches a node has ended: {}", e.toString());
      close();
      return null;
    }
  }

  /// Serves the polled end of the connection. Each response has a length prefix, because later
  /// versions may add fields.
  static void serve(Link link, Supplier<Presence> localPresence) throws IOException {
    for (int i = 0; i < RESPONSES_MAX && link.in.read() >= 0; i++) {
      var response = new ByteArrayOutputStream();
      localPresence.get().write(new DataOutputStream(response));
      Peers.write(response.toByteArray(), link.out);
    }
  }

  @Override
  public void close() {
    Peers.close(link);
    link = null;
  }
}
