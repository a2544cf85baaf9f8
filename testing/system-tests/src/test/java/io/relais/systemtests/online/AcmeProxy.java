package io.relais.systemtests.online;

import static io.relais.systemtests.api.Api.json;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Json;
import io.relais.formats.tls.ClientTls;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.clients.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/// A proxy in front of [Pebble] that adds what Debian's version lacks: simulated failures and ACME
/// renewal information.
final class AcmeProxy implements AutoCloseable {
  private static final Map<String, String> JSON_TYPE = Map.of("Content-Type", "application/json");

  volatile boolean failsDownloads;
  final AtomicBoolean revokeNext = new AtomicBoolean();
  final AtomicBoolean dropNextOrder = new AtomicBoolean();
  final List<String> renewalInfoRequests = new CopyOnWriteArrayList<>();
  final List<String> replaced = new CopyOnWriteArrayList<>();

  private final FakeHttpServer server;
  private final SSLContext tls;
  private final int target;

  AcmeProxy(Certificates certificates, int target) throws IOException {
    this.target = target;
    tls =
        new ClientTls(certificates.authority(), certificates.certificate(), certificates.key())
            .context();
    server = new FakeHttpServer(tls).on("/", this::respond);
  }

  String url() {
    return server.url();
  }

  private Response respond(Request request) throws IOException {
    String path = request.path();
    String body = request.body();
    if (path.equals("/order-plz") && dropNextOrder.getAndSet(false)) {
      throw new IOException("The proxy closes the connection");
    } else if (path.startsWith("/certZ/") && failsDownloads) {
      return new Response(503, "{}", JSON_TYPE);
    } else if (path.startsWith("/ari/")) {

      Instant start = Instant.now().plus(Duration.ofDays(revokeNext.getAndSet(false) ? -1 : 3));
      renewalInfoRequests.add(path.substring("/ari/".length()));
      return new Response(
          200,
          json(
              "{'suggestedWindow': {'start': '%s', 'end': '%s'}}"
                  .formatted(start, start.plusSeconds(60))),
          JSON_TYPE);
    } else if (path.equals("/order-plz") && payload(body).has("replaces")) {
      replaced.add(payload(body).get("replaces").asString());
      return new Response(
          409,
          json("{'type': 'urn:ietf:params:acme:error:alreadyReplaced'}"),
          Map.of("Content-Type", "application/problem+json"));
    } else {
      return forward(request.method(), path, body);
    }
  }

  private static JsonNode payload(String signed) {
    return Json.MAPPER.readTree(
        Base64.getUrlDecoder().decode(Json.MAPPER.readTree(signed).get("payload").asString()));
  }

  /// Forwards the request over a raw socket. Pebble builds its URLs from the `Host` header, which
  /// the JDK's HTTP client does not let us set.
  private Response forward(String method, String path, String body) throws IOException {
    try (Socket socket =
        tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), target)) {
      socket
          .getOutputStream()
          .write(
              "%s %s HTTP/1.0\r\nHost: %s\r\nUser-Agent: test\r\nContent-Type: application/jose+json\r\nContent-Length: %d\r\n\r\n%s"
                  .formatted(method, path, URI.create(url()).getAuthority(), body.length(), body)
                  .getBytes(UTF_8));
      String[] answer =
          new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      var headers = new HashMap<>(JSON_TYPE);
      answer[0]
          .lines()
          .skip(1)
          .map(line -> line.split(": ", 2))
          .forEach(header -> headers.put(header[0], header[1]));
      return new Response(
          Integer.parseInt(answer[0].split(" ", 3)[1]),
          answer[1].replace("\"newOrder\"", json("'renewalInfo': '" + url() + "/ari', 'newOrder'")),
          headers);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
