package io.relais.broker.listener;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyProtocolTest {
  private static final Options TRUSTING =
      Options.of(Transport.TCP).withProxies(true, "127.0.0.0/8", "::1");
  private static final String V1 = "PROXY TCP4 203.0.113.7 127.0.0.1 54321 1883\r\n";
  private static final String V2_SIGNATURE = "0d0a0d0a000d0a515549540a";

  /// Source 203.0.113.7:54321 and destination 127.0.0.1:1883.
  private static final String V2_TCP4_ADDRESSES = "cb007107" + "7f000001" + "d431" + "075b";

  @TempDir Path directory;

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static InetSocketAddress address(String literal, int port) throws IOException {
    return new InetSocketAddress(InetAddress.ofLiteral(literal), port);
  }

  @Test
  void version_1_gives_the_address_of_the_client() throws IOException {
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      String echo = proxy.send(V1 + "hello").readText(5);

      Peer peer = trial.awaitConnection().peer();
      assertThat(echo).isEqualTo("hello");
      assertThat(peer.address()).isEqualTo(address("203.0.113.7", 54321));
      assertThat(peer.socketAddress()).isEqualTo(proxy.socket().getLocalSocketAddress());
      assertThat(peer.secure()).isFalse();
    }
  }

  @Test
  void version_1_supports_ipv6() throws IOException {
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      proxy.send("PROXY TCP6 2001:db8::7 ::1 54321 1883\r\n" + "a").read(1);

      assertThat(trial.awaitConnection().peer().address()).isEqualTo(address("2001:db8::7", 54321));
    }
  }

  /// nginx writes its own address as the destination, even if the client's address belongs to
  /// another address family.
  @ParameterizedTest
  @CsvSource({
    "TCP6 2001:db8::7 127.0.0.1 5000 1883, 2001:db8::7, 5000",
    "TCP4 203.0.113.7 ::1 5000 1883, 203.0.113.7, 5000",
    "TCP4 203.0.113.7 127.0.0.1 0 0, 203.0.113.7, 0",
    "TCP6 ::ffff:203.0.113.7 ::1 5000 1883, 203.0.113.7, 5000"
  })
  void version_1_needs_only_the_source(String fields, String source, int port) throws IOException {
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      proxy.send("PRO").send("XY " + fields + "\r").send("\na").read(1);

      assertThat(trial.awaitConnection().peer().address()).isEqualTo(address(source, port));
    }
  }

  @Test
  void version_1_unknown_gives_the_address_of_the_socket() throws IOException {
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      proxy.send("PROXY UNKNOWN\r\n" + "a").read(1);

      assertThat(trial.awaitConnection().peer().address())
          .isEqualTo(proxy.socket().getLocalSocketAddress());
    }
  }

  @Test
  void a_version_2_header_that_arrives_byte_by_byte_gives_the_client_address() throws IOException {
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      for (byte next : hex(V2_SIGNATURE + "2111" + "000c" + V2_TCP4_ADDRESSES)) {
        proxy.send(next);
      }
      String echo = proxy.send("hello").readText(5);

      assertThat(echo).isEqualTo("hello");
      assertThat(trial.awaitConnection().peer().address()).isEqualTo(address("203.0.113.7", 54321));
    }
  }

  @Test
  void version_2_supports_ipv6() throws IOException {
    String addresses =
        "20010db8000000000000000000000007" + "00000000000000000000000000000001" + "d431" + "075b";
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      proxy.send(hex(V2_SIGNATURE + "2121" + "0024" + addresses)).send("a").read(1);

      assertThat(trial.awaitConnection().peer().address()).isEqualTo(address("2001:db8::7", 54321));
    }
  }

  @Test
  void version_2_local_gives_the_address_of_the_proxy() throws IOException {
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      proxy.send(hex(V2_SIGNATURE + "2000" + "0000")).send("a").read(1);

      assertThat(trial.awaitConnection().peer().address())
          .isEqualTo(proxy.socket().getLocalSocketAddress());
    }
  }

  @Test
  void version_2_reports_that_the_client_uses_tls_and_unknown_extensions_are_skipped()
      throws IOException {
    String unknown = "e00003" + "616263";
    String tls = "20" + "0005" + "01" + "00000000";
    try (Trial trial = new Trial(TRUSTING);
        Wire proxy = trial.connect()) {
      proxy
          .send(hex(V2_SIGNATURE + "2111" + "001a" + V2_TCP4_ADDRESSES + unknown + tls))
          .send("a")
          .read(1);

      assertThat(trial.awaitConnection().peer().secure()).isTrue();
    }
  }

  @Test
  void a_header_from_an_address_that_is_not_trusted_is_refused() throws IOException {
    try (Trial trial = new Trial(Options.of(Transport.TCP).withProxies(true, "10.0.0.0/8"));
        Wire spoofer = trial.connect()) {
      assertThat(spoofer.readToEnd()).isEmpty();

      assertThat(trial.counters().get(Refusal.PROXY)).isEqualTo(1);
      assertThat(trial.noneBegan()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\u0010\u0004\u0000\u0004MQTT",
        "PROXY TCP4 not an address\r\n",
        "PROXY TCP4 203.0.113.7 127.0.0.1 99999 1883\r\n",
        "PROXY TCP4 example.com 127.0.0.1 5000 1883\r\n",
        "PROXY UNKNOWN and a line that is too long, because it has not ended after one hundred and eight bytes of text",
        "PUT / HTTP/1.1\r\n\r\n"
      })
  void an_invalid_header_is_refused(String bytes) throws IOException {
    try (Trial trial = new Trial(TRUSTING);
        Wire client = trial.connect()) {
      client.send(bytes);

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.PROXY) == 1);
      await().atMost(10, SECONDS).until(() -> trial.listener().connections() == 0);
      assertThat(trial.noneBegan()).isTrue();
    }
  }

  @Test
  void an_incomplete_header_is_closed_after_the_connect_timeout() throws IOException {
    try (Trial trial = new Trial(TRUSTING.withLimits(10, 0, Duration.ofMillis(200)));
        Wire client = trial.connect()) {
      client.send("PROXY TCP4 ");

      assertThat(client.readToEnd()).isEmpty();
      assertThat(trial.counters().get(Refusal.TIMEOUT)).isEqualTo(1);
    }
  }

  @Test
  void a_reset_during_the_header_counts_as_abandoned() throws IOException {
    try (Trial trial = new Trial(TRUSTING)) {
      try (Wire client = trial.connect()) {
        client.send("PROXY TCP4 ").socket().setSoLinger(true, 0); // makes close() send a TCP reset
      }

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.ABANDONED) == 1);
      assertThat(trial.counters().get(Refusal.PROXY)).isZero();
    }
  }

  @Test
  void a_listener_without_proxy_protocol_treats_a_header_as_client_data() throws IOException {
    try (Trial trial = new Trial(Options.of(Transport.TCP).withProxies(false, "127.0.0.0/8"));
        Wire client = trial.connect()) {
      assertThat(client.send(V1).readText(V1.length())).isEqualTo(V1);
      assertThat(trial.awaitConnection().peer().address())
          .isEqualTo(client.socket().getLocalSocketAddress());
    }
  }

  @Test
  void the_header_precedes_the_tls_handshake() throws IOException {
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

    for (byte[] header :
        List.of(Trial.bytes(V1), hex(V2_SIGNATURE + "2111" + "000c" + V2_TCP4_ADDRESSES))) {
      try (Trial trial =
              new Trial(Options.of(Transport.TLS).withTls(tls).withProxies(true, "127.0.0.1"));
          Wire proxy = trial.connect().send(header);
          Wire client = proxy.secured(ca.sslContext(null))) {
        assertThat(client.send("hello").readText(5)).isEqualTo("hello");
        Peer peer = trial.awaitConnection().peer();
        assertThat(peer.address()).isEqualTo(address("203.0.113.7", 54321));
        assertThat(peer.secure()).isTrue();
      }
    }
  }

  @Test
  void the_header_and_the_upgrade_and_a_frame_may_come_in_one_piece() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(Trial.bytes(V1));
    all.writeBytes(Trial.bytes(WebSocketListenerTest.upgrade("/mqtt", "mqtt")));
    all.writeBytes(WebSocketListenerTest.frame(0x82, Trial.bytes("hello")));
    try (Trial trial = new Trial(Options.of(Transport.WEBSOCKET).withProxies(true, "127.0.0.1"));
        Wire proxy = trial.connect()) {
      proxy.send(all.toByteArray());

      assertThat(proxy.readHttpHead()).startsWith("HTTP/1.1 101 ");
      assertThat(proxy.read(9)).isEqualTo(Trial.bytes("\u0082\u00070\u0005hello"));
      assertThat(trial.awaitConnection().peer().address()).isEqualTo(address("203.0.113.7", 54321));
    }
  }

  private static byte[] withTls(String command, String flags, int verify, String name) {
    String inner = flags + "%08x".formatted(verify) + "22%04x".formatted(name.length() / 2) + name;
    String rest = V2_TCP4_ADDRESSES + "20%04x".formatted(inner.length() / 2) + inner;
    return hex(V2_SIGNATURE + command + "11" + "%04x".formatted(rest.length() / 2) + rest);
  }

  @ParameterizedTest
  @CsvSource({
    "USERNAME_FROM_CN, 07, zoé",
    "USERNAME_FROM_CN, 05, zoé",
    "CLIENT_CERTIFICATE, 07,",
    "REQUIRED, 01,",
    "OPTIONAL, 07,"
  })
  void a_name_reported_by_the_proxy_is_used_only_if_configured(
      ProxyTls proxyTls, String flags, @Nullable String name) throws IOException {
    try (Trial trial = new Trial(TRUSTING, Duration.ofSeconds(30), proxyTls);
        Wire proxy = trial.connect()) {
      proxy.send(withTls("21", flags, 0, "7a6fc3a9")).send("a").read(1);

      assertThat(trial.awaitConnection().peer())
          .extracting(Peer::certifiedName, Peer::forwarded)
          .containsExactly(name, true);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "USERNAME_FROM_CN, 21, 07, 20, 61",
    "USERNAME_FROM_CN, 21, 01, 0, 61",
    "USERNAME_FROM_CN, 21, 07, 0, ''",
    "USERNAME_FROM_CN, 21, 07, 0, ff",
    "USERNAME_FROM_CN, 21, 07, 0, 610062",
    "USERNAME_FROM_CN, 20, 07, 0, 61",
    "CLIENT_CERTIFICATE, 21, 07, 1, 61",
    "REQUIRED, 21, 00, 0, 61"
  })
  void a_client_is_refused_if_the_proxy_reports_too_little(
      ProxyTls proxyTls, String command, String flags, int verify, String name) throws IOException {
    try (Trial trial = new Trial(TRUSTING, Duration.ofSeconds(30), proxyTls);
        Wire proxy = trial.connect()) {
      assertThat(proxy.send(withTls(command, flags, verify, name)).readToEnd()).isEmpty();
      assertThat(trial.noneBegan()).isTrue();
    }
  }
}
