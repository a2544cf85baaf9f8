package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Passwords;
import io.relais.manager.secrets.CertificateAuthority;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what an operator does with a running node: reading its log and alarms, and moving users
/// from files to the store.
class OperatorTest {
  @TempDir private Path folder;

  @Test
  @Tag("tools")
  void users_and_rules_move_to_the_store_and_log_settings_change_at_runtime() throws IOException {
    Path users =
        Files.writeString(folder.resolve("users"), "ann:" + Passwords.hash("her password"));
    Path file =
        Files.writeString(
            folder.resolve("relais.yaml"),
            """
        authentication: { password-file: %s }
        authorization:
          rules:
            - { effect: allow, username: "", filter: public/# }
            - { effect: allow, username: ann, filter: "own/%%c" }
        """
                .formatted(users));
    int port = ServerProcess.freePort();
    try (RelaisProcess relais = RelaisProcess.start(file, "admin.bind=127.0.0.1:" + port);
        Clients clients = new Clients(relais);
        Api anonymous = new Api(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        Api api =
            anonymous.as(
                anonymous
                    .post("/api/v1/session", Api.signIn("admin", "public"))
                    .is(200)
                    .text("token"))) {
      api.put("/api/v1/session/password", json("{'current': 'public', 'new': 'another password'}"))
          .is(204);
      String rules = api.get("/api/v1/authorization/rules").body();

      assertThat(
              api.send("POST", "/api/v1/users/copy-to-store", null).is(200).get("added").intValue())
          .isOne();
      api.send("POST", "/api/v1/authorization/rules/copy-to-store", null).is(200);
      Files.writeString(file, "log: { format: json, connections: true, levels: { mqtt: info } }");
      api.send("POST", "/api/v1/configuration/reload", null).is(200);

      assertThat(api.get("/api/v1/authorization/rules").body()).isEqualTo(rules);
      api.put("/api/v1/authorization/rules", rules).is(204);
      MqttSocket ann = clients.open(MQTT_5);
      ann.connect("pump", options -> options.username("ann").password("her password"));
      ann.sendPublish("public/a", "x", 1, 7);
      assertThat(ann.expect(Packet.Puback.class).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
      api.delete("/api/v1/users/ann").is(204);

      await()
          .untilAsserted(
              () ->
                  assertThat(relais.output())
                      .containsPattern(
                          "\"message\":\"New client connected from 127.0.0.1:\\d+ as pump \\(p5, c1, k\\d+, u'ann'\\).\"")
                      .contains(
                          json(
                              "'message':'Client pump disconnected, not authorised.','event':'not-authorized','clientId':'pump'")));
    }
  }

  @Test
  void alarms_name_the_client_and_the_certificate() throws IOException, GeneralSecurityException {
    CertificateAuthority.Issued certificate =
        CertificateAuthority.create("Our CA", Duration.ofMinutes(15)).issueNode("n1");
    try (EmbeddedRelais relais =
            EmbeddedRelais.start(
                "limits.queue-messages=1",
                "limits.queue-full=drop-oldest",
                "alarms.dropped-messages=1",
                "alarms.refused-connects=1",
                "mqtt.sys-interval=1s",
                "listeners.2.bind=127.0.0.1:0",
                "listeners.2.transport=tls",
                "listeners.2.tls.certificate="
                    + Files.writeString(folder.resolve("crt"), certificate.certificatePem()),
                "listeners.2.tls.key="
                    + Files.writeString(folder.resolve("key"), certificate.keyPem()));
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      MqttSocket sleeper = clients.open(MQTT_3_1_1);
      sleeper.connect("sleeper", options -> options.persistent());
      sleeper.subscribe("t", 1).close();
      // Drops and refusals count toward an alarm only in the minute that starts with the first
      // alarm check. Wait for that check, which raises `certificate-expires`.
      await().until(() -> api.get("/api/v1/alarms").body().contains("certificate-expires"));
      MqttSocket publisher = clients.connected(MQTT_5);
      for (int i = 0; i < 300; i++) {
        publisher.sendPublish("t", "x", 1, 7);
        publisher.expect(Packet.Puback.class);
      }

      publisher.subscribe("$SYS/broker/clients/disconnected", 0);
      await().until(() -> MqttSocket.text(publisher.receive()).equals("1"));
      api.post("/api/v1/users", json("{'username': 'ann', 'password': 'her password'}")).is(201);
      for (int i = 0; i < 70; i++) {
        clients
            .open(MQTT_5)
            .sendConnect("guesser", options -> options.username("ann").password("wrong"))
            .expect(Packet.Connack.class);
      }

      assertThat(api.get("/api/v1/listeners").content().findValuesAsString("issuer"))
          .containsExactly("CN=Our CA");
      await()
          .atMost(Duration.ofSeconds(50))
          .untilAsserted(
              () ->
                  assertThat(api.get("/api/v1/alarms").body())
                      .contains(
                          json("'clientId':'sleeper'"),
                          json("'clientId':'guesser'"),
                          "but none in the last",
                          "the certificate chain for CN=n1 expires at"));
    }
  }
}
