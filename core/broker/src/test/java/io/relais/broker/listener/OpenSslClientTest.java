package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.CertificateName;
import io.relais.broker.listener.Trial.Options;
import io.relais.broker.settings.ClientCertificate;
import io.relais.broker.settings.Transport;
import io.relais.runtime.CertificateAuthority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a listener serves `openssl s_client`, whichever TLS engine handles the connection.
@Tag("modules")
class OpenSslClientTest {
  private static final String ECHO = "the echo has come";
  private static final CertificateAuthority AUTHORITY = new CertificateAuthority("Tests");

  @TempDir static Path folder;

  @BeforeAll
  static void makeFiles() throws IOException {
    AUTHORITY.write(folder.resolve("ca"));
    for (String kind : List.of("RSA", "EC", "Ed25519")) {
      AUTHORITY.issue(kind, kind).write(folder.resolve(kind), folder.resolve(kind + ".key"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-tls1_2 -cipher ECDHE-RSA-AES256-SHA384, Cipher is ECDHE-RSA-AES256-SHA384",
    "-tls1_2 -maxfraglen 512 -tlsextdebug, max fragment length",
    "-tls1_2 -sigalgs RSA+SHA224, digest: SHA224",
    "-groups P-256:X25519, prime256v1",
    "-groups X448, 'New, TLSv1.3'",
    "-groups X448:P-256, 'New, TLSv1.3'",
    "-servername ::1 -alpn mqtt, 'New, TLSv1.3'"
  })
  void a_client_with_unusual_tls_options_is_served(String options, String expected)
      throws IOException {
    try (Trial trial = serve("RSA", ClientCertificate.NONE)) {
      assertThat(talk(trial, options)).contains(expected, ECHO);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA+SHA1", "ECDSA+SHA256:RSA+SHA1"})
  void a_client_that_needs_sha_1_gets_what_the_jdk_allows(String signatures) throws IOException {
    String options = "-tls1_2 -cipher ALL:@SECLEVEL=0 -sigalgs " + signatures;

    try (Trial both = serve("RSA", ClientCertificate.NONE);
        Trial onlyJdk = serve("RSA", ClientCertificate.OPTIONAL)) {
      assertThat(talk(both, options).contains(ECHO))
          .isEqualTo(talk(onlyJdk, options).contains(ECHO));
      assertThat(talk(both, options + ":RSA+SHA256")).contains("digest: SHA256", ECHO);
    }
  }

  @Test
  void a_hello_may_come_in_several_records() throws IOException {
    String options = "-max_send_frag 512 -alpn " + "mqtt,".repeat(100) + "mqtt";

    try (Trial trial = serve("EC", ClientCertificate.NONE)) {
      assertThat(talk(trial, options)).contains(ECHO);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TLS_AES_256_GCM_SHA384, -ciphersuites TLS_AES_128_GCM_SHA256",
    "ECDHE-RSA-AES256-SHA384, -tls1_2 -cipher AESGCM",
    "ECDHE-RSA-AES128-GCM-SHA256, -tls1_2 -cipher AES256"
  })
  void cipher_suites_that_are_not_configured_are_refused(String only, String options)
      throws IOException {
    try (Trial trial = serve("RSA", ClientCertificate.NONE, only)) {
      assertThat(talk(trial, options)).contains("alert handshake failure");
      assertThat(talk(trial, only.startsWith("TLS") ? "-tls1_3" : "-tls1_2")).contains(only, ECHO);
    }
  }

  @ParameterizedTest
  @CsvSource({"-tls1_3, 'Reused,'", "-tls1_2, 'New,'", "-tls1_2 -no_ticket, 'New,'"})
  void another_node_resumes_only_sessions_of_tls_13(String version, String expectedOnOther)
      throws IOException {
    try (Trial first = serve("EC", ClientCertificate.NONE);
        Trial other = serve("EC", ClientCertificate.NONE)) {
      talk(first, version + " -sess_out session");

      assertThat(talk(first, version + " -sess_in session")).contains("Reused,", ECHO);
      assertThat(talk(other, version + " -sess_in session")).contains(expectedOnOther, ECHO);
    }
  }

  @ParameterizedTest
  @CsvSource({"-1, 'Reused,'", "2, 'Reused,'", "4, 'New,'"})
  void the_key_of_a_ticket_is_dropped_after_days(int days, String expected) throws IOException {
    try (Trial trial = serve("EC", ClientCertificate.NONE)) {
      var identity = (TlsIdentity) Objects.requireNonNull(trial.listener().tls());
      identity.close(); // stops the automatic rotation, which uses the real time
      identity.rotateTicketKeys(Instant.EPOCH);
      talk(trial, "-sess_out session");

      identity.rotateTicketKeys(Instant.EPOCH.plus(Duration.ofDays(days)));

      assertThat(talk(trial, "-sess_in session")).contains(expected, ECHO);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-tls1_2", "-tls1_3"})
  void a_session_cannot_be_resumed_on_a_listener_with_other_trust_settings(String version)
      throws IOException {
    try (Trial open = serve("EC", ClientCertificate.NONE);
        Trial optional = serve("EC", ClientCertificate.OPTIONAL);
        Trial strict = serve("EC", ClientCertificate.REQUIRED)) {
      for (Trial first : List.of(open, optional)) {
        assertThat(talk(first, version + " -cert Ed25519 -key Ed25519.key -sess_out session"))
            .contains(ECHO);

        assertThat(talk(strict, version + " -sess_in session")).doesNotContain(ECHO);
      }
    }
  }

  @Test
  void a_session_cannot_be_resumed_after_its_client_certificate_has_expired() throws IOException {
    try (Trial trial = serve("EC", ClientCertificate.REQUIRED)) {
      talk(trial, "-cert EC -key EC.key -sess_out lasting");
      Instant end = Instant.now().plusSeconds(6);
      AUTHORITY.issue("a", "EC", end).write(folder.resolve("a"), folder.resolve("a.key"));
      assertThat(talk(trial, "-cert a -key a.key -sess_out session")).contains(ECHO);

      await().until(() -> Instant.now().isAfter(end));

      assertThat(talk(trial, "-sess_in session")).doesNotContain(ECHO);
      assertThat(talk(trial, "-sess_in lasting")).contains("Reused,", ECHO);
    }
  }

  private static Trial serve(String kind, ClientCertificate clientCertificate, String... ciphers)
      throws IOException {
    var settings =
        new TlsSettings(
            folder.resolve(kind),
            folder.resolve(kind + ".key"),
            folder.resolve("ca"),
            clientCertificate,
            List.of(),
            CertificateName.NONE,
            List.of(),
            null,
            null,
            List.of(ciphers));
    return new Trial(Options.of(Transport.TLS).withTls(settings));
  }

  /// Runs the client and returns everything that it prints. The client stays connected until its
  /// line has been echoed, by which time it also has the session ticket.
  private static String talk(Trial trial, String options) throws IOException {
    String command = "openssl s_client -connect 127.0.0.1:" + trial.port() + " " + options;
    Process client =
        new ProcessBuilder(command.split(" ", -1))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    var _ =
        client
            .onExit()
            .orTimeout(20, TimeUnit.SECONDS)
            .exceptionally(_ -> client.destroyForcibly());
    // Use a PrintWriter, which ignores write errors, because a refused client may already have
    // exited.
    try (var input = new PrintWriter(client.getOutputStream(), true, ISO_8859_1);
        BufferedReader output = client.inputReader(ISO_8859_1)) {
      input.println(ECHO);
      var printed = new StringBuilder();
      for (String line; (line = output.readLine()) != null; ) {
        printed.append(line).append('\n');
        if (line.contains(ECHO)) {
          client.getOutputStream().close();
        }
      }
      return printed.toString();
    }
  }
}
