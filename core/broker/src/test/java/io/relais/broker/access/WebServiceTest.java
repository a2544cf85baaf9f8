package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.StaleConnectionServer;
import io.relais.runtime.WebService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebServiceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @ParameterizedTest
  @CsvSource({
    "https://hooks.example.com/services/T000/B000/XXXX, https://hooks.example.com/services/...",
    "https://example.com:8443/mqtt?key=secret#secret, https://example.com:8443/mqtt",
    "https://ann:secret@example.com/, https://example.com/",
    "HTTPS://example.com/a/, HTTPS://example.com/a/",
    "http://[::1]:80, http://[::1]:80",
    "https:/secret, https://...",
    "https://exa mple/secret, ...",
    "127.0.0.1:1883, 127.0.0.1:1883",
    "/etc/relais/users, /etc/relais/users",
  })
  void urls_are_shown_without_parts_that_may_be_secret(String value, String shown) {
    assertThat(WebService.shown(value)).isEqualTo(shown);
  }

  @Test
  void errors_do_not_quote_the_response_of_a_non_http_server() throws Exception {
    try (var server = new FixedResponseServer("SSH-2.0-secret\r\n\r\n");
        var source = new HttpSource(server.url(), Duration.ofSeconds(10), null, Map.of())) {

      Answer answer = Tokens.authenticateWith(source, "ann", "x");

      assertThat(answer.toString())
          .contains("it did not send a valid HTTP response")
          .doesNotContain("SSH")
          .doesNotContain("secret");
    }
  }

  @Test
  void login_requests_do_not_follow_redirects() throws Exception {
    try (var elsewhere = new FixedResponseServer("HTTP/1.1 204 No Content\r\n\r\n");
        var server =
            new FixedResponseServer(
                "HTTP/1.1 307 Elsewhere\r\nContent-Length: 0\r\nLocation: %s\r\n\r\n"
                    .formatted(elsewhere.url()));
        var source = new HttpSource(server.url(), Duration.ofSeconds(10), null, Map.of())) {

      Answer answer = Tokens.authenticateWith(source, "ann", "x");

      assertThat(answer.toString()).contains("it responded with status 307");
      assertThat(server.requestCount()).isEqualTo(1);
      assertThat(elsewhere.requestCount()).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"GET", "POST"})
  void a_request_is_retried_on_a_new_connection_if_all_pooled_ones_are_stale(String method)
      throws Exception {
    try (var server = new StaleConnectionServer(4);
        var client = WebService.client(TIMEOUT, null).build()) {
      var filling = HttpRequest.newBuilder(server.url()).build();
      IntStream.range(0, 4)
          .mapToObj(_ -> client.sendAsync(filling, BodyHandlers.discarding()))
          .toList()
          .forEach(CompletableFuture::join);

      var request = HttpRequest.newBuilder().method(method, BodyPublishers.noBody());
      var response = WebService.fetchJson(client, server.url(), request, TIMEOUT, 100);

      assertThat(response.statusCode()).isEqualTo(204);
    }
  }

  @Test
  void a_login_survives_a_stale_connection() throws Exception {
    try (var server = new StaleConnectionServer(1);
        var source = new HttpSource(server.url(), TIMEOUT, null, Map.of())) {
      Tokens.authenticateWith(source, "ann", "x");

      assertThat(Tokens.authenticateWith(source, "ann", "x")).isInstanceOf(Answer.Accept.class);
    }
  }

  @Test
  void a_request_is_retried_only_once() throws Exception {
    try (var server = new StaleConnectionServer(1);
        var source = new HttpSource(server.url().resolve("/broken"), TIMEOUT, null, Map.of())) {

      Answer answer = Tokens.authenticateWith(source, "ann", "x");

      assertThat(answer).isInstanceOf(Answer.Refuse.class);
      assertThat(server.requests()).isEqualTo(2);
    }
  }

  /// A server that sends the same response to every request.
  private static final class FixedResponseServer implements AutoCloseable {
    private final ServerSocket socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final AtomicInteger requestCount = new AtomicInteger();
    private final String answer;

    FixedResponseServer(String answer) throws IOException {
      this.answer = answer;
      Thread.ofVirtual().start(this::serve);
    }

    private void serve() {
      try {
        while (true) {
          try (Socket client = socket.accept()) {
            requestCount.incrementAndGet();
            client.getOutputStream().write(answer.getBytes(US_ASCII));
            client.shutdownOutput();
            client.getInputStream().readAllBytes();
          }
        }
      } catch (IOException _) {
        // the server socket was closed
      }
    }

    URI url() {
      return URI.create("http://127.0.0.1:" + socket.getLocalPort() + "/");
    }

    int requestCount() {
      return requestCount.get();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
