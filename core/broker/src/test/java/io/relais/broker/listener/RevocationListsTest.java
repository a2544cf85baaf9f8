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
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// Tests how certificate revocation lists affect clients with certificates.
class RevocationListsTest {
  private final Instant tomorrow = Instant.now().plusSeconds(86_400);
  private final Instant yesterday = Instant.now().minusSeconds(86_400);

  @TempDir Path directory;
  private final CertificateAuthority ca = new CertificateAuthority("Tests");
  private final Issued good = ca.issue("good", "EC");
  private final Issued stolen = ca.issue("stolen", "EC");
  private final Logger logger = (Logger) LoggerFactory.getLogger(TlsIdentity.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void begin() throws IOException {
    ca.issue("localhost", "EC").write(file("server.pem"), file("server.key"));
    ca.write(file("ca.pem"));
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void end() {
    logger.detachAppender(log);
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private Path crl() {
    return file("crl");
  }

  private Trial serve(ClientCertificate clientCertificate) throws IOException {
    var settings =
        new TlsSettings(
            file("server.pem"),
            file("server.key"),
            file("ca.pem"),
            clientCertificate,
            List.of(),
            CertificateName.COMMON_NAME,
            List.of(crl()));
    return new Trial(Options.of(Transport.TLS).withTls(settings));
  }

  private boolean accepts(Trial trial, Issued presented, String... versions) {
    return accepts(trial, ca.sslContext(presented), versions);
  }

  private boolean accepts(Trial trial, SSLContext withSessions, String... versions) {
    try (Wire plain = trial.connect();
        Wire client = plain.secured(withSessions, versions)) {
      // with TLS 1.3, the client learns of a rejected certificate only when it reads
      return client.send("a").readText(1).equals("a");
    } catch (IOException _) {
      return false;
    }
  }

  private List<String> warnings() {
    return List.copyOf(log.list).stream()
        .filter(event -> event.getLevel() == Level.WARN)
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void a_certificate_that_was_revoked_is_refused_and_others_are_not(String version)
      throws IOException {
    Files.writeString(crl(), CertificateAuthority.pem(ca.revoked(tomorrow, stolen)));

    try (Trial trial = serve(ClientCertificate.REQUIRED)) {
      assertThat(accepts(trial, good, version)).isTrue();
      assertThat(accepts(trial, stolen, version)).isFalse();

      await().atMost(10, SECONDS).until(() -> trial.counters().get(Refusal.TLS) == 1);
    }
    assertThat(warnings()).isEmpty();
  }

  @Test
  void a_list_in_der_format_is_read_and_reloaded_when_it_changes() throws Exception {
    Files.write(crl(), ca.revoked(tomorrow).getEncoded());

    try (Trial trial = serve(ClientCertificate.OPTIONAL)) {
      SSLContext resuming = ca.sslContext(stolen);
      assertThat(accepts(trial, resuming)).isTrue();
      Files.write(crl(), ca.revoked(tomorrow, stolen).getEncoded());

      await().atMost(10, SECONDS).until(() -> !accepts(trial, stolen));
      assertThat(accepts(trial, resuming)).isFalse();
      assertThat(accepts(trial, good)).isTrue();
    }
  }

  @Test
  void with_an_expired_list_no_certificate_is_trusted_until_the_list_is_replaced()
      throws IOException {
    Files.writeString(crl(), CertificateAuthority.pem(ca.revoked(yesterday, stolen)));

    try (Trial trial = serve(ClientCertificate.OPTIONAL)) {
      assertThat(accepts(trial, good)).isFalse();
      assertThat(warnings()).hasSize(1);
      assertThat(warnings().getFirst())
          .contains(
              crl() + ": the revocation list from CN=Tests expired at " + truncated(yesterday));
      Files.writeString(crl(), CertificateAuthority.pem(ca.revoked(tomorrow, stolen)));

      await().atMost(10, SECONDS).until(() -> accepts(trial, good));
      assertThat(accepts(trial, stolen)).isFalse();
    }
  }

  private static Instant truncated(Instant time) {
    return Instant.ofEpochSecond(time.getEpochSecond());
  }

  @Test
  @Tag("modules")
  void certificates_are_refused_once_the_loaded_list_expires() throws IOException {
    Instant soon = Instant.now().plusSeconds(4);
    Files.writeString(crl(), CertificateAuthority.pem(ca.revoked(soon)));

    try (Trial trial = serve(ClientCertificate.REQUIRED)) {
      assertThat(accepts(trial, good)).isTrue();

      await().atMost(15, SECONDS).until(() -> !accepts(trial, good));
      assertThat(warnings()).hasSize(1);
    }
  }

  @Test
  @Tag("modules")
  void the_lists_stay_in_use_while_the_key_file_is_missing() throws IOException {
    Files.writeString(crl(), CertificateAuthority.pem(ca.revoked(tomorrow, stolen)));

    try (Trial trial = serve(ClientCertificate.REQUIRED)) {
      Files.delete(file("server.key"));

      await()
          .atMost(15, SECONDS)
          .until(() -> warnings().stream().anyMatch(text -> text.contains("old ones stay in use")));
      assertThat(accepts(trial, good)).isTrue();
      assertThat(accepts(trial, stolen)).isFalse();
    }
  }

  @Test
  @Tag("modules")
  void a_list_that_becomes_unreadable_blocks_certificates_and_is_logged_once() throws IOException {
    Files.writeString(crl(), CertificateAuthority.pem(ca.revoked(tomorrow)));

    try (Trial trial = serve(ClientCertificate.REQUIRED)) {
      assertThat(accepts(trial, good)).isTrue();
      Files.delete(crl());

      await().atMost(15, SECONDS).until(() -> !accepts(trial, good));
      assertThat(warnings()).hasSize(1);
      assertThat(warnings().getFirst())
          .contains("clients with certificates are refused")
          .contains(crl() + ": not found");
      Files.writeString(crl(), CertificateAuthority.pem(ca.revoked(tomorrow)));
      await().atMost(10, SECONDS).until(() -> accepts(trial, good));
    }
  }

  @Test
  void a_certificate_is_refused_if_the_only_list_is_from_another_ca() throws IOException {
    Files.writeString(
        crl(), CertificateAuthority.pem(new CertificateAuthority("Others").revoked(tomorrow)));

    try (Trial trial = serve(ClientCertificate.REQUIRED)) {
      assertThat(accepts(trial, good)).isFalse();
    }
  }

  @Test
  void a_certificate_is_refused_if_the_list_has_a_wrong_signature() throws IOException {
    Files.writeString(
        crl(), CertificateAuthority.pem(new CertificateAuthority("Tests").revoked(tomorrow)));

    try (Trial trial = serve(ClientCertificate.REQUIRED)) {
      assertThat(accepts(trial, good)).isFalse();
    }
  }

  @Test
  void a_missing_or_invalid_list_file_is_reported_when_binding()
      throws IOException, GeneralSecurityException {
    assertThatThrownBy(() -> serve(ClientCertificate.REQUIRED))
        .isInstanceOf(IOException.class)
        .hasMessage("listener trial: " + crl() + ": not found");
    Files.writeString(crl(), CertificateAuthority.pem(good.certificate()));
    assertThatThrownBy(() -> serve(ClientCertificate.REQUIRED))
        .hasMessageContaining(crl() + ": ")
        .hasMessageContaining("certificate revocation list");
    Files.writeString(crl(), "");
    assertThatThrownBy(() -> serve(ClientCertificate.REQUIRED)).hasMessageContaining(crl() + ": ");
  }
}
