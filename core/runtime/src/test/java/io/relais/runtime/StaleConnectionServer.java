package io.relais.runtime;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// Answers the first request on each connection with status 204, and closes the connection when a
/// second request arrives. To a client, this looks like a keep-alive timeout at the worst moment.
public final class StaleConnectionServer implements AutoCloseable {
  private final HttpServer server;
  private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> isPoolFull = new CompletableFuture<>();
  private final AtomicInteger requests = new AtomicInteger();
  private final int poolSize;

  /// @param poolSize the server delays its first responses until this many connections are open
  public StaleConnectionServer(int poolSize) throws IOException {
    this.poolSize = poolSize;
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = HttpServer.create(address, 0, "/", this::handle);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
  }

  /// The path `/broken` gets no response on any connection.
  private void handle(HttpExchange exchange) throws IOException {
    requests.incrementAndGet();
    exchange.getRequestBody().readAllBytes();
    if (!connections.add(exchange.getRemoteAddress())
        || exchange.getRequestURI().getPath().equals("/broken")) {
      throw new IOException("The server closes the connection");
    }
    if (connections.size() >= poolSize) {
      isPoolFull.complete(true);
    }
    isPoolFull.join();
    exchange.sendResponseHeaders(204, -1);
  }

  public URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  public int requests() {
    return requests.get();
  }

  @Override
  public void close() {
    isPoolFull.complete(true);
    server.stop(0);
  }
}
