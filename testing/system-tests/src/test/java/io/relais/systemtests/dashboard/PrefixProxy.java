package io.relais.systemtests.dashboard;

import com.sun.net.httpserver.HttpExchange;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;

/// A reverse proxy that works like Home Assistant's ingress: it serves a node under a path prefix,
/// and also serves a page that embeds the dashboard in an iframe.
final class PrefixProxy implements AutoCloseable {
  static final String PREFIX = "/api/hassio_ingress/abc";

  private final FakeHttpServer server = new FakeHttpServer();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  PrefixProxy(InetSocketAddress node) {
    String panel =
        "<link rel=icon href=data:,><input><iframe width=1300 height=800 src='%s/boards/Home'></iframe>"
            .formatted(PREFIX);
    server.on("/panel", _ -> new Response(200, panel, Map.of("Content-Type", "text/html")));
    server.onExchange(PREFIX, exchange -> forward(exchange, node));
  }

  InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port());
  }

  private void forward(HttpExchange exchange, InetSocketAddress node) throws IOException {
    var request =
        HttpRequest.newBuilder(
                URI.create(
                    "http://127.0.0.1:"
                        + node.getPort()
                        + exchange.getRequestURI().toString().substring(PREFIX.length())))
            .method(
                exchange.getRequestMethod(),
                HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()))
            .header("X-Forwarded-Host", exchange.getRequestHeaders().getFirst("Host"));
    // Omit Sec-Fetch-Site, because browsers do not send it to another machine over plain HTTP.
    for (String name : List.of("Accept", "Authorization", "Content-Type", "Origin")) {
      exchange
          .getRequestHeaders()
          .getOrDefault(name, List.of())
          .forEach(value -> request.header(name, value));
    }
    var response =
        client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofInputStream()).join();
    try (exchange;
        InputStream body = response.body()) {
      exchange.getResponseHeaders().putAll(response.headers().map());
      exchange.getResponseHeaders().remove("Content-Length");
      exchange.sendResponseHeaders(response.statusCode(), response.statusCode() == 204 ? -1 : 0);
      byte[] part = new byte[8_192];
      for (int length = body.read(part); length > 0; length = body.read(part)) {
        exchange.getResponseBody().write(part, 0, length);
        exchange.getResponseBody().flush();
      }
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
    server.close();
  }
}
