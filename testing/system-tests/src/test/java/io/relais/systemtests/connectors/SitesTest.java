package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.systemtests.ManualExamples;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the example of docs/sites.md, with plain TCP instead of TLS.
@Tag("faults")
class SitesTest {
  private static final List<String> SITES = List.of("north", "south", "west");
  private static final String PASSWORD = "the password of a site";
  private static final int READINGS = 20;

  private final int mqttPort = ServerProcess.freePort();
  private final int apiPort = ServerProcess.freePort();
  private final List<RelaisProcess> running = new ArrayList<>();
  @TempDir private Path folder;

  @AfterEach
  void stopAll() {
    running.forEach(RelaisProcess::close);
  }

  private RelaisProcess start(String name, String yaml, String... settings) throws IOException {
    Path file = Files.writeString(folder.resolve(name + ".yaml"), yaml);
    List<String> all = new ArrayList<>(List.of("store=disk", "data=" + folder.resolve(name)));
    all.addAll(List.of(settings));
    running.add(
        RelaisProcess.start(
            file, Map.of("RELAIS_ADMIN_PASSWORD", Api.PASSWORD), all.toArray(String[]::new)));
    return running.getLast();
  }

  private RelaisProcess startSite(String name) throws IOException {
    Files.writeString(folder.resolve("center.password"), PASSWORD);
    return start(
        name,
        ManualExamples.yaml("sites.md", "Each site")
            .replace("north", name)
            .replace("/etc/relais", folder.toString())
            .replace("mqtts://center.example.org:8883", "mqtt://127.0.0.1:" + mqttPort));
  }

  private RelaisProcess startCenter() throws IOException {
    return start(
        "center",
        ManualExamples.yaml("sites.md", "The center"),
        "listeners.1.bind=127.0.0.1:" + mqttPort,
        "listeners.1.transport=tcp",
        "admin.bind=127.0.0.1:" + apiPort);
  }

  private static MqttSocket device(RelaisProcess site) {
    return new Clients(site).connected(MQTT_3_1_1);
  }

  @Test
  void readings_at_qos_0_keep_their_times_through_an_outage_and_a_kill() throws IOException {
    RelaisProcess center = startCenter();
    try (Api api = Api.ready(new InetSocketAddress(InetAddress.getLoopbackAddress(), apiPort))) {
      for (String site : SITES) {
        String user =
            "{'username': '%s', 'password': '%s', 'groups': ['sites']}".formatted(site, PASSWORD);
        api.post("/api/v1/users", json(user)).is(201);
      }
      center.close();

      Instant began = Instant.now();
      for (String name : SITES) {
        RelaisProcess site = startSite(name);
        publishReadings(site);
        site.process().kill();
      }
      Instant ended = Instant.now();
      startCenter();
      RelaisProcess north = startSite("north");
      startSite("south");
      startSite("west");

      String stored =
          "SELECT count(*), count(DISTINCT site || n) FROM readings WHERE time BETWEEN '%s' AND '%s'"
              .formatted(began, ended);
      soon(() -> assertThat(sql(api, stored)).isEqualTo("[[60,60]]"));
      String overtaken =
          "SELECT count(*) FROM readings a, readings b"
              + " WHERE a.site = b.site AND a.n < b.n AND a.time >= b.time";
      assertThat(sql(api, overtaken)).isEqualTo("[[0]]");
      sendCommand(api, north);
    }
  }

  /// Publishes as a plug does, and once with a forged time.
  private static void publishReadings(RelaisProcess site) {
    MqttSocket observer = new Clients(site).connected(MQTT_5).subscribe("tele/#", 1);
    Properties forged = Properties.builder().addUser("relais-time", "2020-01-01T00:00:00Z").build();
    byte[] first = {'{', '"', 'n', '"', ':', '0', '}'};
    new Clients(site)
        .connected(MQTT_5)
        .send(new Packet.Publish(false, 0, false, "tele/plug/SENSOR", 0, forged, first));
    assertThat(observer.receive().qos()).isEqualTo(1);
    MqttSocket plug = device(site);
    for (int n = 1; n < READINGS; n++) {
      plug.publish("tele/plug/SENSOR", json("{'n': " + n + "}"), 0);
    }
    for (int n = 1; n < READINGS; n++) {
      assertThat(MqttSocket.text(observer.receive())).endsWith(" " + n + "}");
    }
  }

  private static void sendCommand(Api center, RelaisProcess north) {
    MqttSocket plug = device(north).subscribe("cmnd/plug/+", 0);
    String request =
        json(
            "{'topic': 'sites/north/cmnd/plug/POWER', 'payload': 'ON', 'timeoutSeconds': 30,"
                + " 'replyFilter': 'sites/north/stat/plug/RESULT'}");
    var reply = CompletableFuture.supplyAsync(() -> center.post("/api/v1/request", request));

    plug.publish("stat/plug/RESULT", "is " + MqttSocket.text(plug.receive()), 0);

    assertThat(reply.join().is(200).text("payload")).isEqualTo("is ON");
  }
}
