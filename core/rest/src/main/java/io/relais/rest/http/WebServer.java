package io.relais.rest.http;

import io.relais.broker.access.ByteBudget;
import io.relais.broker.access.Loopback;
import io.relais.broker.listener.ServerTls;
import io.relais.rest.http.Refusals.Reason;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An HTTP/1.1 server that anybody can connect to. Most clients have not signed in, and some are
/// attackers, so every resource that they can use is limited, both per client and in total.
///
/// Owner: the caller that started the server, which must also close it. Limits: [#CONNECTIONS_MAX]
/// connections from this machine and the same number from other machines, with up to
/// [#PER_ADDRESS_MAX] per remote address. Large requests share a budget of [#LARGE_BYTES_MAX]
/// before their token is checked.
public final class WebServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
  private static final int CONNECTIONS_MAX = 500;
  private static final int PER_ADDRESS_MAX = 100;
  private static final int LARGE_BYTES_MAX = 8 << 20;
  private static final int BACKLOG = 256;
  private static final long POLL_INTERVAL_MILLIS = 500;
  private static final long PAUSE_MILLIS = 500;

  /// Handles a request, on the virtual thread of its connection.
  public interface Handler {
    void handle(Exchange exchange) throws IOException;
  }

  private final ServerSocket socket = new ServerSocket();
  private final @Nullable ServerTls tls;
  private final Refusals refusals;
  private final ByteBudget budget = new ByteBudget(LARGE_BYTES_MAX);
  private final ConnectionSlots localSlots =
      new ConnectionSlots(CONNECTIONS_MAX, Integer.MAX_VALUE);
  private final ConnectionSlots remoteSlots = new ConnectionSlots(CONNECTIONS_MAX, PER_ADDRESS_MAX);
  private final ExecutorService connections = Threads.onePerTask();
  private volatile Handler handler;

  /// Binds the port. Connections are not accepted until [#start] is called.
  public WebServer(InetSocketAddress at, @Nullable ServerTls tls, Refusals refusals)
      throws IOException {
    this(tls, refusals, unused -> {});
    try {
      socket.setReuseAddress(true);
      socket.bind(at, BACKLOG);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /// Creates a server that does not listen on a port.
  WebServer(@Nullable ServerTls tls, Refusals refusals, Handler handler) throws IOException {
    this.tls = tls;
    this.refusals = refusals;
    this.handler = handler;
  }

  /// @param timer runs the periodic task that closes timed-out connections
  public void start(Handler handler, ScheduledExecutorService timer) {
    this.handler = handler;
    Thread.ofPlatform().daemon().name("relais-admin-accept").start(this::accept);
    var unused =
        timer.scheduleWithFixedDelay(
            () -> abortTimedOut(System.nanoTime()),
            POLL_INTERVAL_MILLIS,
            POLL_INTERVAL_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) socket.getLocalSocketAddress();
  }

  private void accept() {
    while (!socket.isClosed()) {
      try {
        admit(socket.accept());
      } catch (IOException e) {
        if (!socket.isClosed()) {
          refusals.count(Reason.ACCEPT);
          LOG.debug("A connection to the API was not accepted: {}", e.toString());
          pause();
        }
      } catch (RejectedExecutionException e) {
        LOG.debug("The node stopped before a connection was served: {}", e.toString());
      }
    }
  }

  /// Backs off after a failed accept. The connection stays in the operating system's queue, so
  /// without a pause, the accepting thread would spin on the same failure.
  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void admit(Socket peer) {
    ConnectionSlots slots =
        Loopback.isAddress(peer.getRemoteSocketAddress()) ? localSlots : remoteSlots;
    var connection = new HttpConnection(this, peer, slots, AddressBlock.of(peer.getInetAddress()));
    ConnectionSlots.Leaving leaving = slots.enter(connection);
    if (leaving != null) {
      refusals.count(leaving.reason());
      leaving.connection().abort();
      if (leaving.connection() == connection) {
        return;
      }
    }
    connections.execute(connection);
  }

  /// Closes connections whose clients are too slow.
  void abortTimedOut(long now) {
    for (ConnectionSlots slots : List.of(localSlots, remoteSlots)) {
      slots.all().forEach(connection -> connection.abortIfTimedOut(now));
    }
  }

  /// Adds TLS, if it is configured.
  Socket secured(Socket plain) throws IOException {
    if (tls == null) {
      return plain;
    }
    var secure = (SSLSocket) tls.context().getSocketFactory().createSocket(plain, null, true);
    secure.setSSLParameters(tls.parameters());
    secure.startHandshake();
    return secure;
  }

  Handler handler() {
    return handler;
  }

  Refusals refusals() {
    return refusals;
  }

  ByteBudget budget() {
    return budget;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("The API did not shut down cleanly: {}", e.toString());
    }
    localSlots.all().forEach(HttpConnection::abort);
    remoteSlots.all().forEach(HttpConnection::abort);
    connections.shutdownNow();
  }
}
