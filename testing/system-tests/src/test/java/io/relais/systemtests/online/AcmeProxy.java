package io.relais.systemtests.online;

import static io.relais.systemtests.api.Api.json;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.relais.api.Json;
import io.relais.formats.tls.ClientTls;
import io.relais.systemtests.clients.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/// Stands before [Pebble], and adds what Debian's version lacks: failures, and renewal information.
final class AcmeProxy implements AutoCloseable {
  volatile boolean failsDownloads;
  final AtomicBoolean revokesOne = new AtomicBoolean();
  final AtomicBoolean dropsOneOrder = new AtomicBoolean();
  final List<String> askedAbout = new CopyOnWriteArrayList<>();
  final List<String> replaced = new CopyOnWriteArrayList<>();

  private final HttpsServer server;
  private final SSLContext tls;
  private final int target;

  AcmeProxy(Certificates own, int target) throws IOException {
    this.target = target;
    tls = new ClientTls(own.authority(), own.certificate(), own.key()).context();
    server =
        HttpsServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::answer);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.start();
  }

  String url() {
    return "https://127.0.0.1:" + server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    if (path.equals("/order-plz") && dropsOneOrder.getAndSet(false)) {
      throw new IOException("The proxy closes the connection");
    } else if (path.startsWith("/certZ/") && failsDownloads) {
      reply(exchange, 503, "{}");
    } else if (path.startsWith("/ari/")) {

      Instant start = Instant.now().plus(Duration.ofDays(revokesOne.getAndSet(false) ? -1 : 3));
      askedAbout.add(path.substring("/ari/".length()));
      reply(
          exchange,
          200,
          json(
              "{'suggestedWindow': {'start': '%s', 'end': '%s'}}"
                  .formatted(start, start.plusSeconds(60))));
    } else if (path.equals("/order-plz") && payload(body).has("replaces")) {
      replaced.add(payload(body).get("replaces").asString());
      exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
      reply(exchange, 409, json("{'type': 'urn:ietf:params:acme:error:alreadyReplaced'}"));
    } else {
      forward(exchange, path, body);
    }
  }

  private static JsonNode payload(String signed) {
    return Json.MAPPER.readTree(
        Base64.getUrlDecoder().decode(Json.MAPPER.readTree(signed).get("payload").asString()));
  }

  /// Pebble makes its URLs from the header `Host`, which the JDK's client does not let us set.
  private void forward(HttpExchange exchange, String path, String body) throws IOException {
    try (Socket socket =
        tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), target)) {
      socket
          .getOutputStream()
          .write(
              "%s %s HTTP/1.0\r\nHost: %s\r\nUser-Agent: test\r\nContent-Type: application/jose+json\r\nContent-Length: %d\r\n\r\n%s"
                  .formatted(
                      exchange.getRequestMethod(),
                      path,
                      URI.create(url()).getAuthority(),
                      body.length(),
                      body)
                  .getBytes(UTF_8));
      String[] answer =
          new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      answer[0]
          .lines()
          .skip(1)
          .map(line -> line.split(": ", 2))
          .forEach(header -> exchange.getResponseHeaders().set(header[0], header[1]));
      reply(
          exchange,
          Integer.parseInt(answer[0].split(" ", 3)[1]),
          answer[1].replace(
              "\"newOrder\"", json("'renewalInfo': '" + url() + "/ari', 'newOrder'")));
    }
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
