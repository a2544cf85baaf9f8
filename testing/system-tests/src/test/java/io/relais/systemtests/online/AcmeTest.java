package io.relais.systemtests.online;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.formats.tls.ClientTls;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.LoopbackCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests obtaining certificates from a real ACME server.
@Tag("servers")
class AcmeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);
  private static final String DOMAIN = "mqtt.example.com";

  @TempDir private Path folder;

  private String[] settings(Pebble pebble, String... more) {
    List<String> all = new ArrayList<>(pebble.settings());
    all.addAll(
        List.of(
            "store=disk",
            "data=" + folder.resolve("data"),
            "acme.domains=" + DOMAIN,
            "listeners.0.transport=tls",
            "listeners.0.tls.acme=true"));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  /// Returns the certificate that the server presents, after verifying its CA, validity period and
  /// host name as a client would.
  private static X509Certificate presentedCertificate(
      Pebble pebble, InetSocketAddress at, String name) throws IOException {
    var sockets = new ClientTls(pebble.root(), null, null).context().getSocketFactory();
    try (var plain = new Socket(at.getAddress(), at.getPort());
        var socket = (SSLSocket) sockets.createSocket(plain, name, at.getPort(), true)) {
      var parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  private static X509Certificate awaitCertificate(
      Pebble pebble, InetSocketAddress at, String name, X509Certificate... old) {
    return await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> presentedCertificate(pebble, at, name), now -> !List.of(old).contains(now));
  }

  private static String dashboard(Pebble pebble, EmbeddedRelais relais) throws IOException {
    var sockets = new ClientTls(pebble.root(), null, null).context().getSocketFactory();
    try (Socket socket = sockets.createSocket(relais.api().getAddress(), relais.api().getPort())) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String alarm(Api api) {
    return await()
        .atMost(TIMEOUT)
        .until(() -> api.get("/api/v1/alarms").body(), body -> body.contains("acme-failing"));
  }

  @Test
  void listener_and_dashboard_get_a_certificate_that_survives_a_restart() throws IOException {
    try (var pebble = new Pebble(folder, DEFAULT_LIFETIME, false);
        var relais =
            EmbeddedRelais.start(
                settings(pebble, "admin.tls.acme=true", "acme.email=ops@example.com"))) {
      X509Certificate first = awaitCertificate(pebble, relais.listener(0), DOMAIN);
      assertThat(awaitCertificate(pebble, relais.api(), DOMAIN)).isEqualTo(first);
      assertThat(dashboard(pebble, relais))
          .startsWith("HTTP/1.1 200")
          .doesNotContainIgnoringCase("Strict-Transport-Security");
      assertThat(Files.getPosixFilePermissions(folder.resolve("data/acme.pem")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));

      relais.restart("store=memory"); // a node with a memory store does not lock the data directory
      Files.delete(folder.resolve("data/acme.pem")); // simulates a restore from a backup
      relais.restart(settings(pebble, "admin.tls.acme=true", "admin.hsts=2d"));
      assertThat(dashboard(pebble, relais))
          .containsIgnoringCase("Strict-Transport-Security: max-age=172800");

      assertThat(presentedCertificate(pebble, relais.listener(0), DOMAIN)).isEqualTo(first);
      assertThat(pebble.issued()).isOne();

      relais.restart(settings(pebble, "acme.domains=" + DOMAIN + ",Second.Example.com."));

      assertThat(presentedCertificate(pebble, relais.listener(0), DOMAIN)).isNotNull();
      assertThat(awaitCertificate(pebble, relais.listener(0), "second.example.com"))
          .isNotEqualTo(first);
    }
  }

  @Test
  @Tag("release")
  void an_order_is_resumed_and_the_certificate_is_renewed_when_the_ca_or_an_operator_requests_it()
      throws IOException {
    // The certificate lasts 6 days, which is less than the 14 days before expiry at which
    // `alarms.certificate` normally raises an alarm.
    try (var pebble = new Pebble(folder, Duration.ofDays(6), false);
        var proxy = pebble.proxy()) {
      String[] settings = settings(pebble, "acme.directory=" + proxy.url() + "/dir");
      proxy.failsDownloads = true;
      try (var relais = EmbeddedRelais.start(settings)) {
        Api api = Api.ready(relais);
        assertThat(alarm(api)).contains("HTTP 503");
        proxy.failsDownloads = false;
        relais.restart(settings);
        X509Certificate first = awaitCertificate(pebble, relais.listener(0), DOMAIN);
        assertThat(pebble.issued()).isOne();
        await().atMost(TIMEOUT).until(() -> !proxy.renewalInfoRequests.isEmpty());

        proxy.revokeNext.set(true);
        api.on(relais).post("/api/v1/acme/renew", "").is(200);

        await().atMost(TIMEOUT).until(() -> proxy.renewalInfoRequests.size() == 3);
        assertThat(pebble.issued()).isEqualTo(3);
        assertThat(proxy.replaced).isEqualTo(proxy.renewalInfoRequests.subList(0, 2));
        assertThat(awaitCertificate(pebble, relais.listener(0), DOMAIN, first).getPublicKey())
            .isNotEqualTo(first.getPublicKey());
        assertThat(api.on(relais).get("/api/v1/alarms").body()).doesNotContain("certificate");
      }
    }
  }

  @Test
  void a_cluster_orders_once_and_any_node_answers_the_challenge() throws IOException {
    // The CA can reach only n1, which orders a certificate for a different domain. So n1 must also
    // answer the challenge for the domain of n2 and n3.
    try (var pebble = new Pebble(folder, DEFAULT_LIFETIME, false);
        var cluster =
            new LoopbackCluster(
                folder,
                node ->
                    List.of(
                        settings(
                            pebble,
                            node.equals("n1")
                                ? "acme.domains=n1.example.com"
                                : "acme.bind=127.0.0.1:0")))) {
      cluster.start("n1", "n2", "n3");

      X509Certificate shared = awaitCertificate(pebble, cluster.node("n2").listener(0), DOMAIN);

      assertThat(awaitCertificate(pebble, cluster.node("n3").listener(0), DOMAIN))
          .isEqualTo(shared);
      assertThat(awaitCertificate(pebble, cluster.node("n1").listener(0), "n1.example.com"))
          .isNotEqualTo(shared);
      assertThat(pebble.issued()).isEqualTo(2);
    }
  }

  @Test
  void a_dns_hook_obtains_a_wildcard_certificate_from_a_ca_with_external_account_binding()
      throws IOException {
    Path calls = folder.resolve("calls");
    try (var pebble = new Pebble(folder, DEFAULT_LIFETIME, true);
        var relais =
            EmbeddedRelais.start(
                settings(
                    pebble,
                    "acme.domains=*.example.com,example.com",
                    "acme.dns-hook=" + pebble.dnsHook(calls),
                    "acme.dns-wait=0s",
                    "acme.key-type=rsa",
                    "acme.eab-kid=kid-1",
                    "acme.eab-hmac-key=" + Pebble.EAB_KEY))) {
      X509Certificate certificate = awaitCertificate(pebble, relais.listener(0), DOMAIN);

      assertThat(certificate.getPublicKey().getAlgorithm()).isEqualTo("RSA");
      assertThat(calls)
          .hasContent(
              "present _acme-challenge.example.com.\ncleanup _acme-challenge.example.com.\n"
                  .repeat(2));
    }
  }

  @Test
  @Tag("release")
  void the_stored_account_renews_without_the_external_account_key_and_survives_a_lost_connection()
      throws IOException {
    try (var pebble = new Pebble(folder, DEFAULT_LIFETIME, true);
        var proxy = pebble.proxy()) {
      String directory = "acme.directory=" + proxy.url() + "/dir";
      try (var relais = EmbeddedRelais.start(settings(pebble, directory))) {
        Api api = Api.ready(relais);
        assertThat(alarm(api)).contains("requires acme.eab-kid");
        relais.restart(
            settings(
                pebble, directory, "acme.eab-kid=kid-1", "acme.eab-hmac-key=" + Pebble.EAB_KEY));
        X509Certificate first = awaitCertificate(pebble, relais.listener(0), DOMAIN);

        relais.restart(settings(pebble, directory));
        proxy.dropNextOrder.set(true);
        api.on(relais).post("/api/v1/acme/renew", "").is(200);

        Api restarted = api.on(relais);
        await()
            .atMost(TIMEOUT)
            .failFast(() -> restarted.get("/api/v1/alarms").body().contains("acme-failing"))
            .until(() -> pebble.issued() == 2);
        awaitCertificate(pebble, relais.listener(0), DOMAIN, first);
        assertThat(proxy.dropNextOrder).isFalse();
      }
    }
  }

  @Test
  void an_alarm_says_why_the_ca_refuses_and_a_restart_retries() throws IOException {
    try (var pebble = new Pebble(folder, DEFAULT_LIFETIME, false);
        var relais = EmbeddedRelais.start(settings(pebble, "acme.bind=127.0.0.1:0"))) {
      Api api = Api.ready(relais);
      assertThat(alarm(api))
          .contains(
              "no certificate for " + DOMAIN,
              "connection refused",
              "check that port 80",
              "next attempt at");

      relais.restart(settings(pebble));

      awaitCertificate(pebble, relais.listener(0), DOMAIN);
      Api again = api.on(relais);
      await()
          .atMost(TIMEOUT)
          .until(() -> !again.get("/api/v1/alarms").body().contains("acme-failing"));
    }
  }

  @Test
  void a_failing_hook_is_reported_without_its_output() throws IOException {
    try (var pebble = new Pebble(folder, DEFAULT_LIFETIME, false);
        var relais =
            EmbeddedRelais.start(
                settings(pebble, "acme.dns-hook=" + pebble.script("echo token=hush; exit 7")))) {
      Api api = Api.ready(relais);
      assertThat(alarm(api)).contains("present` failed with exit code 7").doesNotContain("hush");

      relais.restart(
          settings(
              pebble, "acme.dns-hook=" + Files.writeString(pebble.script(""), "#!/bin/sh\r\n")));

      assertThat(alarm(api.on(relais))).contains("CRLF").doesNotContain("exit code 7");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "acme.domains=https://mqtt.example.com | write DNS names like",
        "acme.domains=192.168.1.10 | write DNS names like",
        "acme.domains=*.example.com | needs dns-hook",
        "acme.email=ops@example.com | acme.domains is empty",
        "acme.domains=example.com store=memory | acme needs store: disk",
        "acme.domains=example.com acme.eab-kid=1 | set both or neither",
        "admin.tls.acme=true | admin.tls.acme is true, which needs acme.domains",
        "acme.domains=example.com acme.bind=127.0.0.1:18083 | the same address as admin.bind",
        "admin.tls.acme=false | admin.tls.certificate is missing"
      })
  void wrong_settings_are_explained(String set, String expectedMessage) {
    var sources =
        new ConfigurationLoader.Sources(null, Map.of(), List.of(), List.of(set.split(" ", -1)));

    assertThatThrownBy(() -> ConfigurationLoader.load(sources))
        .hasMessageContaining(expectedMessage);
  }
}
