package io.relais.rest.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rest.http.Refusals.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the server responds to well-formed and to malformed HTTP. The requests are raw bytes,
/// because a client library would correct them.
class WebServerTest {
  private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n";
  private static final String LAST = GET + "Connection: close\r\n\r\n";

  private final Refusals refusals = new Refusals();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final WebServer server;
  private final List<Socket> sockets = new ArrayList<>();
  private final CountDownLatch streamEnds = new CountDownLatch(1);

  WebServerTest() throws IOException {
    server =
        new WebServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, refusals);
  }

  @BeforeEach
  void start() {
    server.start(this::respond, timer);
  }

  @AfterEach
  void close() throws IOException {
    streamEnds.countDown();
    server.close();
    timer.shutdownNow();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /// Echoes the request's method and body, except on three paths. `/deaf` responds with 401 without
  /// reading the body, `/stream` pauses its response until `streamEnds` is released, and `/large`
  /// sends 8 MiB.
  private void respond(Exchange exchange) throws IOException {
    switch (exchange.getRequestURI().getPath()) {
      case "/deaf" -> exchange.sendResponseHeaders(401, -1);
      case "/stream" -> {
        exchange.protectFromEviction();
        exchange.sendResponseHeaders(200, 0);
        try (OutputStream out = exchange.getResponseBody()) {
          out.write("begun".getBytes(ISO_8859_1));
          out.flush();
          streamEnds.await();
          out.write("ended".getBytes(ISO_8859_1));
        } catch (InterruptedException e) {
          throw new IOException(e);
        }
      }
      case "/large" -> {
        byte[] large = new byte[8 << 20];
        exchange.sendResponseHeaders(200, large.length);
        exchange.getResponseBody().write(large);
      }
      default -> {
        byte[] body = exchange.getRequestBody().readAllBytes();
        byte[] echo =
            "<%s %s>"
                .formatted(exchange.getRequestMethod(), new String(body, ISO_8859_1))
                .getBytes(ISO_8859_1);
        exchange.sendResponseHeaders(200, echo.length);
        exchange.getResponseBody().write(echo);
      }
    }
  }

  private Socket send(String text) throws IOException {
    var socket = new Socket(server.address().getAddress(), server.address().getPort());
    sockets.add(socket);
    socket.setSoTimeout(20_000);
    try {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    } catch (IOException _) { // the server has already closed the connection
      assertThat(refusals.get(Reason.MEMORY) + refusals.get(Reason.CONNECTIONS)).isPositive();
    }
    return socket;
  }

  private String fetch(String text) throws IOException {
    return new String(send(text).getInputStream().readAllBytes(), ISO_8859_1);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as("it did not come to pass in 30 s").isLessThan(end);
      Thread.sleep(5);
    }
  }

  @Test
  void pipelined_requests_work_with_every_kind_of_body() throws IOException {
    String responses =
        fetch(
            "POST / HTTP/1.1\r\n"
                + "Host: a\r\n"
                + "Content-Length: 3\r\n\r\n"
                + "one\r\n"
                + "POST / HTTP/1.1\n"
                + "host: a\n"
                + "transfer-encoding: Chunked\n\n"
                + "2;x=y\r\n"
                + "tw\r\n"
                + "1\r\n"
                + "o\r\n"
                + "0\r\n"
                + "Trailer: t\r\n\r\n"
                + "PUT / HTTP/1.1\r\n"
                + "Host: a\r\n"
                + "Expect: 100-continue\r\n"
                + "Content-Length: 5\r\n\r\n"
                + "threeHEAD / HTTP/1.1\r\n"
                + "Host: a\r\n\r\n"
                + LAST);

    assertThat(responses)
        .containsSubsequence(
            "<POST one>", "<POST two>", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200", "<PUT three>")
        .endsWith("<GET >")
        .doesNotContain("<HEAD");
  }

  @Test
  void the_response_arrives_even_if_the_server_did_not_read_the_request_body() throws IOException {
    String body = "x".repeat(4 << 20);

    String response =
        fetch(
            "POST /deaf HTTP/1.1\r\nHost: a\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body);

    assertThat(response).startsWith("HTTP/1.1 401").contains("Connection: close");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /\r\n",
        "GET / HTTP/2.0\r\nHost: a\r\n",
        "GET  / HTTP/1.1\r\nHost: a\r\n",
        "GET nowhere HTTP/1.1\r\nHost: a\r\n",
        "GET //a/b HTTP/1.1\r\nHost: a\r\n",
        "GET /%zz HTTP/1.1\r\nHost: a\r\n",
        "GET / HTTP/1.1\r\n",
        GET + "Host: b\r\n",
        GET + "Folded: a\r\n b\r\n",
        GET + "Space : a\r\n",
        GET + "Control: a\rb\r\n",
        GET + "Content-Length: 1\r\nContent-Length: 1\r\n",
        GET + "Content-Length: +1\r\n",
        GET + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n",
        GET + "Transfer-Encoding: gzip, chunked\r\n",
        "GET / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n",
      })
  void malformed_or_ambiguous_requests_are_refused(String head) throws IOException {
    assertThat(fetch(head + "\r\n"))
        .startsWith("HTTP/1.1 400")
        .contains("application/problem+json", "\"detail\":");
    assertThat(refusals.get(Reason.MALFORMED)).isEqualTo(1);
  }

  @Test
  void header_size_is_limited_per_request_and_in_total() throws Exception {
    assertThat(fetch(GET + "a: b\r\n".repeat(200) + "\r\n")).startsWith("HTTP/1.1 431");
    assertThat(fetch(GET + "A: " + "b".repeat(HttpConnection.HEAD_BYTES_MAX)))
        .startsWith("HTTP/1.1 431");
    assertThat(refusals.get(Reason.HEAD)).isEqualTo(2);

    for (int i = 0; i < 60; i++) {
      send(GET + "A: " + "b".repeat(200 << 10));
    }

    await(() -> refusals.get(Reason.MEMORY) >= 60 - 32);
    assertThat(server.budget().taken()).isLessThanOrEqualTo(8 << 20);
    assertThat(fetch(LAST)).endsWith("<GET >");
    for (Socket socket : sockets) {
      socket.close();
    }
    await(() -> server.budget().taken() == 0);
  }

  @Test
  void unfinished_requests_are_evicted_but_authenticated_ones_are_not() throws Exception {
    Socket stream = send("GET /stream HTTP/1.1\r\nHost: a\r\n\r\n");
    var received = new StringBuilder();
    while (!received.toString().contains("begun")) {
      received.append((char) stream.getInputStream().read());
    }
    for (int i = 0; i < 550; i++) {
      send(GET);
    }

    assertThat(fetch(LAST)).endsWith("<GET >");
    assertThat(refusals.get(Reason.CONNECTIONS)).isGreaterThanOrEqualTo(50);

    // as if 70 seconds had passed
    server.abortTimedOut(System.nanoTime() + TimeUnit.SECONDS.toNanos(70));
    assertThat(refusals.get(Reason.TIME)).isPositive();
    streamEnds.countDown();
    while (!received.toString().endsWith("0\r\n\r\n")) {
      received.append((char) stream.getInputStream().read());
    }
    assertThat(received).contains("ended");
  }

  @Test
  void a_client_that_does_not_read_the_response_is_disconnected() throws Exception {
    Socket lazy = send("GET /large HTTP/1.1\r\nHost: a\r\n\r\n");
    assertThat(lazy.getInputStream().read()).isEqualTo('H');

    await(
        () -> {
          server.abortTimedOut(System.nanoTime() + TimeUnit.SECONDS.toNanos(40));
          return refusals.get(Reason.TIME) == 1;
        });

    assertThat(fetch(LAST)).endsWith("<GET >");
  }
}
