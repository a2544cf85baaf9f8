package io.relais.broker.listener;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.CertificateName;
import io.relais.broker.listener.Trial.Options;
import io.relais.broker.settings.ClientCertificate;
import io.relais.broker.settings.Transport;
import io.relais.runtime.CertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketListenerTest {
  private static final Options WEB = Options.of(Transport.WEBSOCKET);

  @TempDir Path directory;

  static String upgrade(String path, String subprotocols, String... headers) {
    return "GET "
        + path
        + " HTTP/1.1\r\n"
        + "Host: 127.0.0.1\r\n"
        + "Upgrade: websocket\r\n"
        + "Connection: keep-alive, Upgrade\r\n"
        + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
        + "Sec-WebSocket-Version: 13\r\n"
        + (subprotocols.isEmpty() ? "" : "Sec-WebSocket-Protocol: " + subprotocols + "\r\n")
        + String.join("", List.of(headers).stream().map(header -> header + "\r\n").toList())
        + "\r\n";
  }

  /// Returns a masked frame with a payload of up to 65535 bytes.
  static byte[] frame(int first, byte... payload) {
    byte[] mask = {0x11, (byte) 0xA2, 0x33, (byte) 0xF4};
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    frame.write(first);
    if (payload.length < 126) {
      frame.write(0x80 | payload.length);
    } else {
      frame.write(0x80 | 126);
      frame.write(payload.length >> 8);
      frame.write(payload.length);
    }
    frame.writeBytes(mask);
    for (int i = 0; i < payload.length; i++) {
      frame.write(payload[i] ^ mask[i & 3]);
    }
    return frame.toByteArray();
  }

  private static Wire upgraded(Trial trial) throws IOException {
    Wire client = trial.connect().send(upgrade("/mqtt", "mqtt"));
    assertThat(client.readHttpHead()).startsWith("HTTP/1.1 101 ");
    return client;
  }

  private static String responseTo(Trial trial, String request) throws IOException {
    try (Wire client = trial.connect()) {
      return client.send(request).readToEnd();
    }
  }

  /// Collects the contents of the received packets until the expected number of bytes has arrived.
  /// Each packet is a separate WebSocket message.
  private static final class Collector implements WebSocket.Listener {
    private final ByteArrayOutputStream packet = new ByteArrayOutputStream();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final int expectedBytes;
    final CompletableFuture<byte[]> all = new CompletableFuture<>();

    Collector(int expectedBytes) {
      this.expectedBytes = expectedBytes;
    }

    @Override
    public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean last) {
      byte[] copy = new byte[part.remaining()];
      part.get(copy);
      packet.writeBytes(copy);
      if (last) {
        byte[] whole = packet.toByteArray();
        int header = 2;
        while (whole[header - 1] < 0) {
          header++;
        }
        bytes.write(whole, header, whole.length - header);
        packet.reset();
      }
      if (bytes.size() >= expectedBytes) {
        all.complete(bytes.toByteArray());
      }
      socket.request(1);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      all.completeExceptionally(error);
    }
  }

  @Test
  void the_jdk_client_exchanges_fragmented_messages_of_all_sizes() throws Exception {
    byte[] message = new byte[300_000];
    new Random(7).nextBytes(message);
    Collector collector = new Collector(2 * message.length + 5);
    try (Trial trial = new Trial(WEB);
        HttpClient http = HttpClient.newHttpClient()) {
      WebSocket socket =
          http.newWebSocketBuilder()
              .subprotocols("chat", "mqttv3.1", "mqtt")
              .buildAsync(URI.create("ws://127.0.0.1:" + trial.port() + "/mqtt"), collector)
              .get(10, TimeUnit.SECONDS);
      assertThat(socket.getSubprotocol()).isEqualTo("mqtt");

      socket.sendBinary(ByteBuffer.wrap(message), true).get(10, TimeUnit.SECONDS);
      socket.sendBinary(ByteBuffer.wrap(message, 0, 70_000), false).get(10, TimeUnit.SECONDS);
      socket.sendPing(ByteBuffer.wrap(new byte[] {1})).get(10, TimeUnit.SECONDS);
      socket
          .sendBinary(ByteBuffer.wrap(message, 70_000, message.length - 70_000), true)
          .get(10, TimeUnit.SECONDS);
      socket.sendBinary(ByteBuffer.wrap(Trial.bytes("hello")), true).get(10, TimeUnit.SECONDS);

      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      expected.writeBytes(message);
      expected.writeBytes(message);
      expected.writeBytes(Trial.bytes("hello"));
      assertThat(collector.all.get(20, TimeUnit.SECONDS)).isEqualTo(expected.toByteArray());
      assertThat(trial.awaitConnection().pipeline()).contains("WebSocketFrames", "Echo");
      socket.abort();
    }
  }

  @Test
  void unfinished_handshakes_share_a_memory_limit() throws IOException {
    int maxHandshakes =
        (int) (Trial.HANDSHAKE_BYTES_MAX / ListenerSettings.strangerBytes(Transport.WEBSOCKET));
    List<Wire> silent = new ArrayList<>();
    try (Trial trial = new Trial(WEB)) {
      for (int i = 0; i < maxHandshakes + 5; i++) {
        silent.add(trial.connect());
      }

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.MEMORY) == 5);
    } finally {
      for (Wire client : silent) {
        client.close();
      }
    }
  }

  @Test
  void websocket_works_over_tls() throws Exception {
    CertificateAuthority ca = new CertificateAuthority("Tests");
    Path certificate = directory.resolve("server.pem");
    Path key = directory.resolve("server.key");
    ca.issue("localhost", "EC").write(certificate, key);
    TlsSettings tls =
        new TlsSettings(
            certificate,
            key,
            null,
            ClientCertificate.NONE,
            List.of(),
            CertificateName.NONE,
            List.of());
    Collector collector = new Collector(100_000);
    try (Trial trial = new Trial(Options.of(Transport.SECURE_WEBSOCKET).withTls(tls));
        HttpClient http = HttpClient.newBuilder().sslContext(ca.sslContext(null)).build()) {
      WebSocket socket =
          http.newWebSocketBuilder()
              .subprotocols("mqtt")
              .buildAsync(URI.create("wss://127.0.0.1:" + trial.port() + "/mqtt"), collector)
              .get(10, TimeUnit.SECONDS);
      socket.sendBinary(ByteBuffer.wrap(new byte[100_000]), true).get(10, TimeUnit.SECONDS);

      assertThat(collector.all.get(20, TimeUnit.SECONDS)).hasSize(100_000);
      assertThat(trial.awaitConnection().peer().secure()).isTrue();
      socket.abort();
    }
  }

  @Test
  void the_upgrade_response_matches_the_example_in_the_standard() throws IOException {
    try (Trial trial = new Trial(WEB);
        Wire client = trial.connect()) {
      String head = client.send(upgrade("/mqtt?x=y", "mqttv3.1")).readHttpHead();

      assertThat(head)
          .containsIgnoringCase("sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n")
          .containsIgnoringCase("sec-websocket-protocol: mqttv3.1\r\n")
          .doesNotContainIgnoringCase("sec-websocket-extensions");
    }
  }

  @Test
  void a_client_without_a_supported_subprotocol_is_refused_with_an_explanation()
      throws IOException {
    try (Trial trial = new Trial(WEB)) {
      for (String offered : List.of("", "chat, MQTT")) {
        assertThat(responseTo(trial, upgrade("/mqtt", offered)))
            .startsWith("HTTP/1.1 400 ")
            .contains("Sec-WebSocket-Protocol must offer mqtt");
      }

      assertThat(trial.counters().get(Refusal.HTTP)).isEqualTo(2);
      assertThat(trial.noneBegan()).isTrue();
    }
  }

  @Test
  void an_invalid_upgrade_request_gets_an_http_error_with_an_explanation() throws IOException {
    try (Trial trial = new Trial(WEB)) {
      assertThat(responseTo(trial, upgrade("/other", "mqtt"))).startsWith("HTTP/1.1 404 ");
      assertThat(responseTo(trial, "GET /mqtt HTTP/1.1\r\nHost: x\r\n\r\n"))
          .startsWith("HTTP/1.1 426 ")
          .containsIgnoringCase("upgrade: websocket\r\n")
          .contains("MQTT over WebSocket");
      assertThat(responseTo(trial, upgrade("/mqtt", "mqtt").replace("Version: 13", "Version: 8")))
          .startsWith("HTTP/1.1 426 ")
          .containsIgnoringCase("sec-websocket-version: 13\r\n");
      assertThat(responseTo(trial, upgrade("/mqtt", "mqtt").replace("dGhlIHNhb", "")))
          .startsWith("HTTP/1.1 400 ");
      assertThat(responseTo(trial, upgrade("/mqtt", "mqtt", "X-Long: " + "x".repeat(20_000))))
          .startsWith("HTTP/1.1 431 ");
      assertThat(
              responseTo(trial, "POST /mqtt HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nhello"))
          .startsWith("HTTP/1.1 426 ");

      assertThat(trial.counters().get(Refusal.HTTP)).isEqualTo(6);
    }
  }

  @Test
  void a_request_that_trickles_in_ends_with_the_connect_timeout() throws IOException {
    try (Trial trial = new Trial(WEB.withLimits(10, 0, Duration.ofMillis(200)));
        Wire client = trial.connect()) {
      client.send("GET /mqtt HTTP/1.1\r\nHost:");

      assertThat(client.readToEnd()).isEmpty();
      assertThat(trial.counters().get(Refusal.TIMEOUT)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "https://app.example.com, 101",
    "http://localhost:3000, 101",
    "http://127.0.0.1, 101",
    "http://[::1]:9, 101",
    "https://evil.example.com, 403",
    "https://app.example.com.evil.example, 403",
    "'null', 403"
  })
  void browser_pages_are_allowed_or_refused_by_their_origin(String origin, int status)
      throws IOException {
    try (Trial trial = new Trial(WEB.withOrigins("https://app.example.com"));
        Wire client = trial.connect()) {
      String head = client.send(upgrade("/mqtt", "mqtt", "Origin: " + origin)).readHttpHead();

      assertThat(head).startsWith("HTTP/1.1 " + status + " ");
      assertThat(trial.counters().get(Refusal.ORIGIN)).isEqualTo(status == 403 ? 1 : 0);
    }
  }

  @Test
  void dns_rebinding_is_refused_even_if_proxies_are_trusted() throws IOException {
    try (Trial trial = new Trial(WEB.withProxies(false, "127.0.0.1"));
        Wire client = trial.connect()) {
      String request =
          upgrade("/mqtt", "mqtt", "Origin: http://evil.example:8083")
              .replaceFirst("Host: [^\r]*", "Host: evil.example:8083");

      assertThat(client.send(request).readHttpHead()).startsWith("HTTP/1.1 403 ");
    }
  }

  @Test
  void a_text_frame_closes_the_connection_with_1003() throws IOException {
    try (Trial trial = new Trial(WEB);
        Wire client = upgraded(trial)) {
      client.send(frame(0x81, Trial.bytes("hello")));

      assertThat(client.readToEnd()).isEqualTo("\u0088\u0002\u0003\u00eb");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0x80, 0x83, 0x8B, 0xC2, 0x09, 0x08})
  void an_invalid_frame_closes_the_connection_with_1002(int first) throws IOException {
    try (Trial trial = new Trial(WEB);
        Wire client = upgraded(trial)) {
      client.send(frame(first, Trial.bytes("x")));

      assertThat(client.readToEnd()).isEqualTo("\u0088\u0002\u0003\u00ea");
    }
  }

  @Test
  void an_unmasked_frame_is_a_protocol_error() throws IOException {
    try (Trial trial = new Trial(WEB);
        Wire client = upgraded(trial)) {
      client.send((byte) 0x82, (byte) 1, (byte) 'x');

      assertThat(client.readToEnd()).isEqualTo("\u0088\u0002\u0003\u00ea");
    }
  }

  @Test
  void a_new_message_inside_a_fragmented_message_is_a_protocol_error() throws IOException {
    try (Trial trial = new Trial(WEB);
        Wire client = upgraded(trial)) {
      client.send(frame(0x02, Trial.bytes("a")));
      assertThat(client.readText(5)).isEqualTo("\u0082\u00030\u0001a");
      client.send(frame(0x82, Trial.bytes("b")));

      assertThat(client.readToEnd()).isEqualTo("\u0088\u0002\u0003\u00ea");
    }
  }

  @Test
  void a_ping_is_answered_with_its_own_payload() throws IOException {
    try (Trial trial = new Trial(WEB);
        Wire client = upgraded(trial)) {
      client.send(frame(0x8A)).send(frame(0x89)).send(frame(0x89, Trial.bytes("abcde")));

      assertThat(client.readText(2)).isEqualTo("\u008a\u0000");
      assertThat(client.readText(7)).isEqualTo("\u008a\u0005abcde");
    }
  }

  @Test
  void a_close_frame_is_echoed_with_its_code_if_valid_and_ends_the_connection() throws IOException {
    try (Trial trial = new Trial(WEB)) {
      for (int[] codes : new int[][] {{1001, 1001}, {4000, 4000}, {1005, 1002}, {7, 1002}}) {
        try (Wire client = upgraded(trial)) {
          client.send(frame(0x88, (byte) (codes[0] >> 8), (byte) codes[0]));

          assertThat(client.readToEnd())
              .isEqualTo("\u0088\u0002" + (char) (codes[1] >> 8) + (char) (codes[1] & 0xFF));
        }
      }
    }
  }

  @Test
  void the_server_closes_the_socket_after_a_close_frame_even_if_the_client_does_not()
      throws IOException {
    try (Trial trial = new Trial(WEB);
        Wire client = upgraded(trial)) {
      client.send(frame(0x88));

      await().atMost(10, SECONDS).until(() -> trial.listener().connections() == 0);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1000; i++) {
                  client.send(frame(0x82, new byte[1000]));
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void forwarded_for_is_used_only_from_trusted_proxies() throws IOException {
    String spoofed = "X-Forwarded-For: 192.0.2.66, 203.0.113.7, 10.1.2.3";
    try (Trial open = new Trial(WEB);
        Trial behind = new Trial(WEB.withProxies(false, "127.0.0.1", "10.0.0.0/8"));
        Wire direct = open.connect();
        Wire proxied = behind.connect()) {
      direct.send(upgrade("/mqtt", "mqtt", spoofed)).readHttpHead();
      proxied.send(upgrade("/mqtt", "mqtt", spoofed, "X-Forwarded-Proto: https")).readHttpHead();

      Peer untrusted = open.awaitConnection().peer();
      Peer trusted = behind.awaitConnection().peer();
      assertThat(untrusted.address()).isEqualTo(direct.socket().getLocalSocketAddress());
      assertThat(trusted.address())
          .isEqualTo(new InetSocketAddress(InetAddress.ofLiteral("203.0.113.7"), 0));
      assertThat(trusted.secure()).isTrue();
      assertThat(trusted.socketAddress()).isEqualTo(proxied.socket().getLocalSocketAddress());
    }
  }
}
