package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.runtime.CertificateAuthority.pem;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.HashAlgorithm;
import io.relais.protocol.Packet;
import io.relais.runtime.CertificateAuthority;
import io.relais.runtime.CertificateAuthority.Issued;
import io.relais.runtime.FakeHttpServer;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that connected clients lose their access together with their credentials.
class RevokedAccessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  @TempDir private Path folder;

  private final Instant tomorrow = Instant.now().plusSeconds(86_400);
  private final CertificateAuthority ca = new CertificateAuthority("Devices");

  // ---- passwords

  private MqttSocket login(String username, String password) {
    MqttSocket client = relais.clients().open(MQTT_5).timeout(TIMEOUT);
    client.connect(relais.clients().id(), options -> options.username(username).password(password));
    return client;
  }

  private static String line(String username, String password) {
    return username + ":" + HashAlgorithm.SHA512_PBKDF2.hash(password) + "\n";
  }

  private static void configure(Api api, String changes) {
    api.send("PATCH", "/api/v1/configuration", json("{'changes': {" + changes + "}}")).is(200);
  }

  private static void addAnn(Api api) {
    configure(api, "'authentication.password-hash': 'sha512-pbkdf2'");
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'old password'}")).is(201);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          PUT  | users/ann                             | {'password': '%s'}
          PUT  | users/ann                             | {'password': '%s', 'scram': true}
          POST | users/import?format=json&replace=true | [{'username': 'ann', 'password': '%s'}]
          PUT  | declaration                           | {'users': {'ann': {'password': '%s'}}}
          """)
  void a_new_password_disconnects_and_the_same_password_does_not(
      String method, String path, String body) {
    Api api = relais.closing(Api.ready(relais));
    addAnn(api);
    MqttSocket ann = login("ann", "old password");

    Api.Answer same = api.send(method, "/api/v1/" + path, json(body.formatted("old password")));
    assertThat(same.status()).as(same.body()).isIn(200, 204);
    ann.expectSilence();
    api.send(method, "/api/v1/" + path, json(body.formatted("new password")));

    ann.expectRefused(NOT_AUTHORIZED);
    login("ann", "new password").expectSilence();
  }

  @Test
  void a_rehashed_password_is_no_change_and_does_not_hide_a_later_change() {
    Api api = relais.closing(Api.ready(relais));
    addAnn(api);
    MqttSocket before = login("ann", "old password");
    configure(api, "'authentication.password-hash': 'argon2id', 'authentication.rehash': true");

    MqttSocket during = login("ann", "old password");
    await()
        .untilAsserted(
            () ->
                assertThat(relais.administration().store().users().passwordHash("ann"))
                    .startsWith("$argon2id$"));
    api.put("/api/v1/users/ann", json("{'groups': ['night']}")).is(204);
    before.expectSilence();
    during.expectSilence();

    api.put("/api/v1/users/ann", json("{'password': 'new password'}")).is(204);
    before.expectRefused(NOT_AUTHORIZED);
    during.expectRefused(NOT_AUTHORIZED);
  }

  @Test
  void a_password_file_disconnects_the_users_that_it_changes_or_overrides() throws IOException {
    String unchanged = line("cat", "cats password");
    Path file = Files.writeString(folder.resolve("users"), line("bob", "old") + unchanged);
    relais.restart("authentication.password-file=" + file);
    addAnn(relais.closing(Api.ready(relais)));
    MqttSocket ann = login("ann", "old password");
    MqttSocket bob = login("bob", "old");
    MqttSocket cat = login("cat", "cats password");

    Files.writeString(file, line("ann", "new") + line("bob", "new") + unchanged);

    ann.expectRefused(TIMEOUT, NOT_AUTHORIZED);
    bob.expectRefused(TIMEOUT, NOT_AUTHORIZED);
    cat.expectSilence();
  }

  @Test
  void removing_an_authentication_source_disconnects_its_clients() {
    Api api = relais.closing(Api.ready(relais));
    addAnn(api);
    try (var service = new FakeHttpServer().on("/login", _ -> new FakeHttpServer.Response(204))) {
      configure(api, "'authentication.http.url': '%s'".formatted(service.url() + "/login"));
      MqttSocket ann = login("ann", "old password");
      MqttSocket bob = login("bob", "any password");

      configure(api, "'authentication.wrong-passwords': 5");
      bob.expectSilence();
      configure(api, "'authentication.http.url': null");

      bob.expectRefused(NOT_AUTHORIZED);
      ann.expectSilence();
    }
  }

  // ---- certificates

  private void requireCertificates(String... more) throws IOException {
    ca.issue("localhost", "EC").write(folder.resolve("server.pem"), folder.resolve("server.key"));
    relais.restart(
        Stream.concat(
                Stream.of(
                    "listeners.0.transport=tls",
                    "listeners.0.tls.certificate=" + folder.resolve("server.pem"),
                    "listeners.0.tls.key=" + folder.resolve("server.key"),
                    "listeners.0.tls.ca=" + folder.resolve("ca.pem"),
                    "listeners.0.tls.client-certificate=required"),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private MqttSocket secured(SSLContext context) throws IOException {
    return relais.clients().over(Link.tls(relais.listener(0), context), MQTT_5).timeout(TIMEOUT);
  }

  private MqttSocket connected(SSLContext context) throws IOException {
    MqttSocket client = secured(context);
    client.connect(relais.clients().id());
    return client;
  }

  @Test
  void a_certificate_is_disconnected_when_a_list_revokes_it() throws IOException {
    ca.write(folder.resolve("ca.pem"));
    Path crl = Files.writeString(folder.resolve("crl"), pem(ca.revoked(tomorrow)));
    requireCertificates("listeners.0.tls.crl=" + crl, "listeners.0.connect-timeout=60s");
    Issued stolen = ca.issue("stolen", "EC");
    SSLContext resuming = ca.sslContext(stolen);
    MqttSocket first = connected(resuming);
    MqttSocket resumed = connected(resuming);
    MqttSocket beforeConnect = secured(resuming);
    MqttSocket good = connected(ca.sslContext(ca.issue("good", "EC")));

    Files.writeString(crl, pem(ca.revoked(tomorrow, stolen)));

    first.expectRefused(TIMEOUT, NOT_AUTHORIZED);
    resumed.expectRefused(TIMEOUT, NOT_AUTHORIZED);
    beforeConnect.sendConnect("late", options -> options);
    assertThat(beforeConnect.expect(Packet.Connack.class).reason()).isEqualTo(NOT_AUTHORIZED);
    good.expectSilence();
  }

  @Test
  @Tag("faults")
  void a_certificate_is_disconnected_when_its_ca_is_removed() throws IOException {
    ca.write(folder.resolve("ca.pem"));
    requireCertificates();
    MqttSocket old = connected(ca.sslContext(ca.issue("old", "EC")));

    new CertificateAuthority("Successor").write(folder.resolve("ca.pem"));

    old.expectRefused(TIMEOUT, NOT_AUTHORIZED);
  }
}
