package io.relais.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// An HTTP server for tests, on a free port of 127.0.0.1. A request goes to the handler with the
/// longest matching path prefix. Without a match, the status is 404.
///
/// Owner: any thread. Each request has its own thread, so handlers may block.
public final class FakeHttpServer implements AutoCloseable {
  /// If a handler throws an exception, the server closes the connection without a response.
  public interface Handler {
    Response handle(Request request) throws IOException, InterruptedException;
  }

  /// @param uri the path and the query
  public record Request(
      String method, URI uri, Headers headers, String body, InetSocketAddress client) {
    public String path() {
      return uri.getPath();
    }

    /// Returns the header's first value, or an empty string if the header is missing.
    public String header(String name) {
      return requireNonNullElse(headers.getFirst(name), "");
    }
  }

  public record Response(int status, String body, Map<String, String> headers) {
    public Response(int status) {
      this(status, "");
    }

    public Response(int status, String body) {
      this(status, body, Map.of());
    }

    public void send(HttpExchange exchange) throws IOException {
      try (exchange) {
        byte[] bytes = body.getBytes(UTF_8);
        headers.forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        if (bytes.length > 0) {
          exchange.getResponseBody().write(bytes);
        }
      }
    }
  }

  /// The length of the socket's accept queue. It is large because some tests open hundreds of
  /// connections at once.
  private static final int BACKLOG = 2_000;

  static {
    // Disable Nagle's algorithm, or each response takes 40 ms.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final HttpServer server;

  public FakeHttpServer() {
    this(null);
  }

  /// @param tls the context for HTTPS, or null for plain HTTP
  public FakeHttpServer(@Nullable SSLContext tls) {
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    try {
      server =
          tls == null ? HttpServer.create(address, BACKLOG) : HttpsServer.create(address, BACKLOG);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (tls != null) {
      ((HttpsServer) server).setHttpsConfigurator(new HttpsConfigurator(tls));
    }
    server.setExecutor(threads);
    server.start();
  }

  public FakeHttpServer on(String pathPrefix, Handler handler) {
    return onExchange(pathPrefix, exchange -> handle(exchange, handler));
  }

  /// Registers a raw handler, for responses that stream or misbehave. The handler must close the
  /// exchange itself, and its requests are not recorded.
  public FakeHttpServer onExchange(String pathPrefix, HttpHandler handler) {
    server.createContext(pathPrefix, handler);
    return this;
  }

  private void handle(HttpExchange exchange, Handler handler) throws IOException {
    var request =
        new Request(
            exchange.getRequestMethod(),
            exchange.getRequestURI(),
            exchange.getRequestHeaders(),
            new String(exchange.getRequestBody().readAllBytes(), UTF_8),
            exchange.getRemoteAddress());
    requests.add(request);
    try {
      handler.handle(request).send(exchange);
    } catch (InterruptedException _) {
      exchange.close(); // the server is closing
    }
  }

  /// The requests so far, including those that still wait for a response.
  public List<Request> requests() {
    return List.copyOf(requests);
  }

  public int port() {
    return server.getAddress().getPort();
  }

  /// Returns the server's base URL, without a trailing slash.
  public String url() {
    return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
  }

  /// Closes all connections and interrupts blocked handlers. It may be called more than once.
  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
