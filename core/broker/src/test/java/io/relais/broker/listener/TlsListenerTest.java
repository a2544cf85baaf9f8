package io.relais.broker.listener;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.relais.broker.access.CertificateName;
import io.relais.broker.listener.Trial.Options;
import io.relais.broker.settings.ClientCertificate;
import io.relais.broker.settings.Transport;
import io.relais.runtime.CertificateAuthority;
import io.relais.runtime.CertificateAuthority.Issued;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class TlsListenerTest {
  @TempDir Path directory;
  private final CertificateAuthority ca = new CertificateAuthority("Tests");

  private Path certificate() {
    return directory.resolve("server.pem");
  }

  private Path key() {
    return directory.resolve("server.key");
  }

  private TlsSettings tls(ClientCertificate clientCertificate) {
    Path ca = clientCertificate == ClientCertificate.NONE ? null : directory.resolve("ca.pem");
    return new TlsSettings(
        certificate(), key(), ca, clientCertificate, List.of(), CertificateName.NONE, List.of());
  }

  private Trial serve(ClientCertificate clientCertificate) throws IOException {
    ca.write(directory.resolve("ca.pem"));
    return new Trial(Options.of(Transport.TLS).withTls(tls(clientCertificate)));
  }

  private static SSLSession session(Wire secure) {
    return ((SSLSocket) secure.socket()).getSession();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC", "Ed25519"})
  @Tag("modules")
  void every_key_type_is_supported(String kind) throws IOException {
    ca.issue("localhost", kind).write(certificate(), key());

    try (Trial trial = serve(ClientCertificate.NONE);
        Wire plain = trial.connect();
        Wire client = plain.secured(ca.sslContext(null))) {
      assertThat(client.send("hello").readText(5)).isEqualTo("hello");
      Trial.Begun started = trial.awaitConnection();
      assertThat(started.peer().secure()).isTrue();
      assertThat(started.peer().certificate()).isNull();
      assertThat(started.active()).isTrue();
      assertThat(started.hasDeadline()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void keys_in_traditional_pem_formats_are_supported(String kind) throws IOException {
    Issued issued = ca.issue("localhost", kind);
    issued.write(certificate(), key());
    Files.writeString(key(), PemTest.traditionalPem(issued.pair().getPrivate()));
    assertThat(key()).content().startsWith("-----BEGIN " + kind + " PRIVATE KEY-----");

    try (Trial trial = serve(ClientCertificate.NONE);
        Wire plain = trial.connect();
        Wire client = plain.secured(ca.sslContext(null))) {
      assertThat(client.send("hello").readText(5)).isEqualTo("hello");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void tls_1_2_and_1_3_are_supported(String version) throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());

    try (Trial trial = serve(ClientCertificate.NONE);
        Wire plain = trial.connect();
        Wire client = plain.secured(ca.sslContext(null), version)) {
      assertThat(session(client).getProtocol()).isEqualTo(version);
    }
  }

  @Test
  void a_version_that_is_not_configured_is_refused_and_counted() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    TlsSettings newest =
        new TlsSettings(
            certificate(),
            key(),
            null,
            ClientCertificate.NONE,
            List.of("TLSv1.3"),
            CertificateName.NONE,
            List.of());

    try (Trial trial = new Trial(Options.of(Transport.TLS).withTls(newest));
        Wire plain = trial.connect()) {
      assertThatThrownBy(() -> plain.secured(ca.sslContext(null), "TLSv1.2"))
          .isInstanceOf(SSLException.class);

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.TLS) == 1);
      assertThat(trial.noneBegan()).isTrue();
    }
  }

  @Test
  void a_client_certificate_becomes_part_of_the_peer() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    Issued clientIdentity = ca.issue("sensor-7", "EC");

    try (Trial trial = serve(ClientCertificate.REQUIRED);
        Wire plain = trial.connect();
        Wire client = plain.secured(ca.sslContext(clientIdentity))) {
      client.send("a").read(1);

      Peer peer = trial.awaitConnection().peer();
      assertThat(peer.certificate()).isEqualTo(clientIdentity.certificate());
      assertThat(peer.commonName()).isEqualTo("sensor-7");
    }
  }

  @Test
  void a_missing_or_untrusted_client_certificate_is_refused_if_one_is_required()
      throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    CertificateAuthority other = new CertificateAuthority("Tests");
    Issued foreign = other.issue("sensor-7", "EC");

    try (Trial trial = serve(ClientCertificate.REQUIRED)) {
      for (Issued presented : new Issued[] {null, foreign}) {
        try (Wire plain = trial.connect()) {
          assertThatThrownBy(
                  () -> {
                    Wire client = plain.secured(ca.sslContext(presented));
                    // with TLS 1.3, the client learns of a rejected certificate only when it reads
                    client.send("a").read(1);
                  })
              .isInstanceOf(IOException.class);
        }
      }

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.TLS) == 2);
      assertThat(trial.noneBegan()).isTrue();
    }
  }

  @Test
  void an_optional_certificate_may_be_missing() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());

    try (Trial trial = serve(ClientCertificate.OPTIONAL);
        Wire plain = trial.connect();
        Wire client = plain.secured(ca.sslContext(null))) {
      assertThat(client.send("a").readText(1)).isEqualTo("a");
      assertThat(trial.awaitConnection().peer().commonName()).isNull();
    }
  }

  @Test
  void non_tls_input_is_refused_and_counted() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());

    try (Trial trial = serve(ClientCertificate.NONE);
        Wire client = trial.connect()) {
      client.send("GET / HTTP/1.1\r\n\r\n");

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.TLS) == 1);
      assertThat(trial.noneBegan()).isTrue();
    }
  }

  @Test
  void a_silent_client_is_closed_after_the_connect_timeout() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    Options options =
        Options.of(Transport.TLS)
            .withTls(tls(ClientCertificate.NONE))
            .withLimits(10, 0, Duration.ofMillis(200));

    try (Trial trial = new Trial(options);
        Wire client = trial.connect()) {
      assertThat(client.readToEnd()).isEmpty();

      assertThat(trial.counters().get(Refusal.TIMEOUT)).isEqualTo(1);
    }
  }

  @Test
  void in_a_burst_every_client_gets_a_response_and_abandoned_handshakes_are_counted()
      throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    byte[] hello = clientHello();
    List<Wire> clients = new ArrayList<>();

    try (Trial trial = serve(ClientCertificate.NONE)) {
      trial.whileLoopIsBlocked(
          () -> {
            for (int i = 0; i < 2 * TlsQueue.COMPUTING_MAX; i++) {
              clients.add(trial.connect().send(hello));
            }
            clients.removeLast().close();
          });

      for (Wire client : clients) {
        assertThat(client.read(1)).containsExactly(0x16); // a TLS handshake record
      }
      await().until(() -> trial.counters().get(Refusal.ABANDONED) == 1);
    } finally {
      for (Wire client : clients) {
        client.close();
      }
    }
  }

  @Test
  void silent_and_slow_clients_keep_nobody_waiting() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    byte[] hello = clientHello();
    List<Wire> slow = new ArrayList<>();

    try (Trial trial = serve(ClientCertificate.NONE)) {
      for (int i = 0; i < 2 * TlsQueue.COMPUTING_MAX; i++) {
        slow.add(trial.connect());
        slow.add(trial.connect().send(hello));
        slow.add(trial.connect().send(Arrays.copyOf(hello, 3)));
      }

      try (Wire client = trial.connect().secured(ca.sslContext(null))) {
        assertThat(client.send("a").readText(1)).isEqualTo("a");
      }
      byte[] rest = Arrays.copyOfRange(hello, 3, hello.length);
      assertThat(slow.getLast().send(rest).read(1)).containsExactly(0x16);
    } finally {
      for (Wire client : slow) {
        client.close();
      }
    }
  }

  private byte[] clientHello() throws SSLException {
    SSLEngine client = ca.sslContext(null).createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer record = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), record);
    return Arrays.copyOf(record.array(), record.position());
  }

  @Test
  void a_client_that_leaves_during_the_handshake_is_counted_as_abandoned() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());

    try (Trial trial = serve(ClientCertificate.NONE)) {
      trial.connect().close();

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.ABANDONED) == 1);
      assertThat(trial.counters().get(Refusal.TLS)).isZero();
    }
  }

  @Test
  void a_new_certificate_is_presented_within_ten_seconds() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    Issued next = ca.issue("localhost", "RSA");

    try (Trial trial = serve(ClientCertificate.NONE);
        Wire before = trial.connect();
        Wire old = before.secured(ca.sslContext(null))) {
      next.write(certificate(), key());

      await().atMost(10, SECONDS).until(() -> presents(trial, next));
      assertThat(old.send("a").readText(1)).isEqualTo("a");
    }
  }

  @Test
  void a_changed_symbolic_link_to_the_parent_directory_triggers_a_reload() throws IOException {
    Issued first = ca.issue("localhost", "EC");
    Issued second = ca.issue("localhost", "EC");
    Path firstDir = Files.createDirectory(directory.resolve("..one"));
    Path secondDir = Files.createDirectory(directory.resolve("..two"));
    first.write(firstDir.resolve("tls.crt"), firstDir.resolve("tls.key"));
    second.write(secondDir.resolve("tls.crt"), secondDir.resolve("tls.key"));
    Path current = Files.createSymbolicLink(directory.resolve("..data"), firstDir.getFileName());
    Path certificate =
        Files.createSymbolicLink(directory.resolve("tls.crt"), Path.of("..data/tls.crt"));
    Path key = Files.createSymbolicLink(directory.resolve("tls.key"), Path.of("..data/tls.key"));
    TlsSettings settings =
        new TlsSettings(
            certificate,
            key,
            null,
            ClientCertificate.NONE,
            List.of(),
            CertificateName.NONE,
            List.of());

    try (Trial trial = new Trial(Options.of(Transport.TLS).withTls(settings))) {
      assertThat(presents(trial, first)).isTrue();
      Path link = Files.createSymbolicLink(directory.resolve("..next"), secondDir.getFileName());
      Files.move(link, current, StandardCopyOption.ATOMIC_MOVE);

      await().atMost(10, SECONDS).until(() -> presents(trial, second));
    }
  }

  @Test
  @Tag("modules")
  void a_broken_new_file_keeps_the_old_one_and_is_logged_once() throws IOException {
    Issued good = ca.issue("localhost", "EC");
    Issued better = ca.issue("localhost", "EC");
    good.write(certificate(), key());
    Logger logger = (Logger) LoggerFactory.getLogger(TlsIdentity.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);

    try (Trial trial = serve(ClientCertificate.NONE)) {
      Files.writeString(certificate(), "what is this?");
      await().atMost(10, SECONDS).until(() -> warnings(log).size() == 1);
      assertThat(presents(trial, good)).isTrue();
      assertThat(warnings(log).getFirst())
          .contains(certificate() + ": contains no certificate")
          .contains("the old ones stay in use");

      better.write(certificate(), key());
      await().atMost(10, SECONDS).until(() -> presents(trial, better));
      assertThat(warnings(log)).hasSize(1);
    } finally {
      logger.detachAppender(log);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "EC, ECDHE-RSA-AES256-GCM-SHA384, 1",
    "RSA, ECDHE-ECDSA-AES256-GCM-SHA384, 1",
    "EC, ECDHE-ECDSA-AES256-GCM-SHA384, 0",
    "Ed25519, ECDHE-ECDSA-AES256-GCM-SHA384, 0",
    "RSA, ECDHE-RSA-AES256-GCM-SHA384, 0",
    "EC, TLS_AES_128_GCM_SHA256, 0"
  })
  void cipher_suites_that_do_not_fit_the_key_cause_a_warning(String kind, String suite, int count)
      throws IOException {
    ca.issue("localhost", kind).write(certificate(), key());
    var settings =
        new TlsSettings(
            certificate(),
            key(),
            null,
            ClientCertificate.NONE,
            List.of(),
            CertificateName.NONE,
            List.of(),
            null,
            null,
            List.of(suite),
            null);
    Logger logger = (Logger) LoggerFactory.getLogger(TlsIdentity.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);

    try {
      new TlsIdentity("mismatched", settings).close();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(warnings(log))
        .filteredOn(line -> line.startsWith("listener mismatched: TLS 1.2 clients cannot connect"))
        .hasSize(count);
  }

  private static List<String> warnings(ListAppender<ILoggingEvent> log) {
    return List.copyOf(log.list).stream()
        .filter(event -> event.getLevel() == Level.WARN)
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private boolean presents(Trial trial, Issued issued) throws IOException {
    try (Wire plain = trial.connect();
        Wire client = plain.secured(ca.sslContext(null))) {
      return session(client).getPeerCertificates()[0].equals(issued.certificate());
    }
  }

  @Test
  void problems_with_the_certificate_and_key_files_are_reported_when_binding() throws IOException {
    Issued server = ca.issue("localhost", "EC");
    Issued other = ca.issue("localhost", "EC");
    Issued rsa = ca.issue("localhost", "RSA");

    assertThatThrownBy(() -> serve(ClientCertificate.NONE))
        .isInstanceOf(IOException.class)
        .hasMessage("listener trial: " + certificate() + ": not found");

    server.write(certificate(), key());
    Files.delete(key());
    assertThatThrownBy(() -> serve(ClientCertificate.NONE))
        .hasMessage("listener trial: " + key() + ": not found");

    Files.writeString(key(), CertificateAuthority.pem(server.certificate()));
    assertThatThrownBy(() -> serve(ClientCertificate.NONE))
        .hasMessageContaining(key() + ": contains no private key");

    other.write(directory.resolve("unused"), key());
    assertThatThrownBy(() -> serve(ClientCertificate.NONE))
        .hasMessageContaining(key() + ": the key does not match the first certificate in");

    rsa.write(directory.resolve("unused"), key());
    assertThatThrownBy(() -> serve(ClientCertificate.NONE))
        .hasMessageContaining(key() + ": the private key is damaged, or does not match");

    Files.writeString(key(), PemTest.traditionalPem(rsa.pair().getPrivate()));
    assertThatThrownBy(() -> serve(ClientCertificate.NONE))
        .hasMessageContaining(key() + ": the key does not match the certificate, which is for EC");
  }

  @Test
  void a_client_that_has_begun_tls_has_more_time_than_a_silent_one() throws IOException {
    ca.issue("localhost", "EC").write(certificate(), key());
    byte[] hello = clientHello();
    Options options =
        Options.of(Transport.TLS)
            .withTls(tls(ClientCertificate.NONE))
            .withLimits(10, 0, Duration.ofSeconds(2));
    try (Trial trial = new Trial(options, Duration.ofMinutes(1), ProxyTls.OPTIONAL);
        Wire modem = trial.connect()) {
      assertThat(modem.send(hello).read(1)).containsExactly(0x16);

      try (Wire silent = trial.connect()) {
        assertThat(silent.readToEnd()).isEmpty();
      }

      assertThat(trial.counters().get(Refusal.TIMEOUT)).isEqualTo(1);
    }
  }
}
