package io.relais.runtime;

import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// A test server that responds to the first request on each connection with status 204, and closes
/// the connection when a second request arrives. To a client, this looks like a keep-alive timeout
/// at the worst moment.
public final class StaleConnectionServer implements AutoCloseable {
  private final FakeHttpServer server = new FakeHttpServer().on("/", this::handle);
  private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> isPoolFull = new CompletableFuture<>();
  private final int poolSize;

  /// @param poolSize the number of connections that must be open before the server sends its first
  ///   responses
  public StaleConnectionServer(int poolSize) {
    this.poolSize = poolSize;
  }

  /// The path `/broken` gets no response on any connection.
  private Response handle(Request request) throws IOException {
    if (!connections.add(request.client()) || request.path().equals("/broken")) {
      throw new IOException("The server closes the connection");
    }
    if (connections.size() >= poolSize) {
      isPoolFull.complete(true);
    }
    isPoolFull.join();
    return new Response(204);
  }

  public URI url() {
    return URI.create(server.url() + "/");
  }

  public int requests() {
    return server.requests().size();
  }

  @Override
  public void close() {
    isPoolFull.complete(true);
    server.close();
  }
}
