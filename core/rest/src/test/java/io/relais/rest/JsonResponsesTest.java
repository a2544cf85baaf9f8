package io.relais.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rest.http.Exchange;
import io.relais.rest.http.Refusals;
import io.relais.rest.http.WebServer;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JsonResponsesTest {
  /// A response size that exceeds what the operating system buffers for a peer that does not read.
  private static final int LARGE = 2_000_000;

  private final JsonResponses responses = new JsonResponses(4L * LARGE + 100_000);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final WebServer server;

  JsonResponsesTest() throws IOException {
    server =
        new WebServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, new Refusals());
  }

  @BeforeEach
  void start() {
    server.start(this::respond, timer);
  }

  @AfterEach
  void close() {
    server.close();
    timer.shutdownNow();
  }

  /// Handles `/<caller>/<characters>` by responding with that number of characters.
  private void respond(Exchange exchange) throws IOException {
    String[] pathParts = exchange.getRequestURI().getPath().split("/", -1);
    try {
      responses.send(
          exchange, 200, pathParts[1], true, () -> "x".repeat(Integer.parseInt(pathParts[2])));
    } catch (ApiException e) {
      ApiRouter.fail(exchange, e);
    } catch (IOException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private Socket sendRequest(String caller, int characters) throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(4_096);
    socket.setSoTimeout(30_000);
    socket.connect(server.address());
    socket
        .getOutputStream()
        .write(
            "GET /%s/%d HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
                .formatted(caller, characters)
                .getBytes(ISO_8859_1));
    return socket;
  }

  private String fetch(String caller, int characters) throws IOException {
    try (Socket socket = sendRequest(caller, characters)) {
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  @Test
  void unread_large_responses_block_further_large_responses_only_for_that_caller()
      throws Exception {
    try (Socket first = sendRequest("bob", LARGE);
        Socket second = sendRequest("bob", LARGE)) {
      for (Socket socket : new Socket[] {first, second}) {
        assertThat(new String(socket.getInputStream().readNBytes(12), ISO_8859_1))
            .isEqualTo("HTTP/1.1 200");
      }

      assertThat(fetch("bob", LARGE)).startsWith("HTTP/1.1 503").contains("Retry-after: ");
      assertThat(fetch("bob", 1_000)).startsWith("HTTP/1.1 200").contains("x".repeat(1_000));
      assertThat(fetch("ann", LARGE)).startsWith("HTTP/1.1 200").contains("x".repeat(LARGE));
    }

    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    String later = fetch("bob", LARGE);
    while (later.startsWith("HTTP/1.1 503") && System.nanoTime() < end) {
      later = fetch("bob", LARGE);
    }
    assertThat(later).startsWith("HTTP/1.1 200");
  }
}
