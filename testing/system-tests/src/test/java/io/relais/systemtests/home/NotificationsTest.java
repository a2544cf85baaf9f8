package io.relais.systemtests.home;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class NotificationsTest {
  private static final String WARM = "ntfy Freezer too warm: -4 °C for 1 second";
  private static final String NORMAL = "ntfy Freezer too warm: back to normal";
  private static final String ALARMS = "(value-out-of-range|bridge-failing)";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();
  @AutoClose private final StandIns services = new StandIns();
  private Api api = Api.ready(relais);

  private void restart(String... settings) {
    relais.restart(settings);
    api = Api.ready(relais);
  }

  private void watch(String filter, String channel) {
    soon(() -> api.put("/api/v1/channels/phone", json(channel)).is(204));
    api.put(
            "/api/v1/rules/freezer",
            json(
                "{'filter': '"
                    + filter
                    + "', 'fields': [{'from': 'value', 'unit': '°C'}], 'alarms': [{'name': 'Freezer too warm', 'field': 'value', 'above': -12, 'durationSeconds': 1, 'channels': ['phone']}]}"))
        .is(204);
  }

  private void watchByNtfy() {
    watch("freezer", "{'type': 'ntfy', 'url': '" + services.url() + "', 'to': 'home'}");
  }

  private void publish(String topic, int degrees) {
    api.post(
            "/api/v1/publish",
            json("{'topic': '" + topic + "', 'qos': 1, 'payload': '" + degrees + "'}"))
        .is(200);
  }

  private JsonNode alarm() {
    return await()
        .atMost(ProcessCluster.TIMEOUT)
        .until(() -> api.get("/api/v1/alarms").content().findParent("watch"), Objects::nonNull);
  }

  private void awaitNotifications(String... messages) {
    soon(() -> assertThat(services.messages).containsExactly(messages));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      ntfy     | 'url': 'WEB', 'to': 'private', 'secret': 'TOKEN'                               | forbidden    | <b>
      telegram | 'url': 'WEB', 'to': '-5', 'secret': '1:TOKEN'                                  | Unauthorized | <b>
      slack    | 'url': 'WEB/services/TOKEN'                                                    | no_service   | &lt;b&gt;
      email    | 'url': 'MAIL', 'to': 'ann@example.com', 'username': 'ann', 'secret': 'TOKEN'   | 535          | <b>
      """)
  void a_refusal_by_a_service_is_explained_and_notifications_arrive_as_plain_text(
      String type, String keys, String refusal, String room) {
    String channel =
        "{'type': '"
            + type
            + "', "
            + keys.replace("WEB", services.url()).replace("MAIL", services.mailUrl())
            + "}";
    assertThat(
            api.post("/api/v1/channels/phone/test", json(channel.replace("TOKEN", "wrong-token")))
                .is(200)
                .text("problem"))
        .contains(refusal)
        .doesNotContain("wrong-token");
    watch("freezer/{room}", channel.replace("TOKEN", "right-token"));
    String listed = api.get("/api/v1/channels").get("items").get(0).toString();
    api.put("/api/v1/channels/phone", listed).is(204);

    publish("freezer/<b>", -4);

    awaitNotifications(type + " Freezer too warm (" + room + "): -4 °C for 1 second");
    assertThat(listed + api.get("/api/v1/audit").is(200).body()).doesNotContain("right-token");
    api.delete("/api/v1/channels/phone").is(409);
  }

  @Test
  void a_telegram_group_that_has_a_new_id_still_gets_its_messages() {
    String channel =
        "{'type': 'telegram', 'url': '%s', 'to': '-7', 'secret': '1:right-token'}"
            .formatted(services.url());

    api.post("/api/v1/channels/phone/test", json(channel)).is(200);

    assertThat(services.messages).singleElement().asString().startsWith("telegram Test");
  }

  @Test
  void an_ntfy_url_that_contains_another_topic_is_reported() {
    String channel = "{'type': 'ntfy', 'url': '%s/cellar', 'to': 'home'}".formatted(services.url());

    Api.Answer trial = api.post("/api/v1/channels/phone/test", json(channel));

    assertThat(trial.text("problem")).contains("Remove the topic from url");
  }

  @Test
  void a_refused_address_is_reported_and_the_other_recipients_still_get_the_mail() {
    String channel =
        "{'type': 'email', 'url': '"
            + services.mailUrl()
            + "', 'to': 'ann@example.com, gone@example.com'}";

    assertThat(api.post("/api/v1/channels/mail/test", json(channel)).text("problem"))
        .endsWith("has refused gone@example.com (550 no such user)");
    assertThat(services.messages).hasSize(1);
  }

  @Test
  @Tag("servers")
  void mail_on_loopback_uses_starttls_if_it_is_offered() {
    services.requireStartTls();
    String channel =
        "{'type': 'email', 'url': '%s', 'to': 'a@example.com', 'username': 'ann', 'secret': 'right-token'}"
            .formatted(services.mailUrl());

    Api.Answer trial = api.post("/api/v1/channels/mail/test", json(channel)).is(200);

    assertThat(services.messages).as(trial.body()).hasSize(1);
  }

  @Test
  void an_mqtt_channel_can_also_receive_system_alarms() {
    MqttSocket reader =
        relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT).subscribe("alarms", 1);
    watch("freezer", "{'type': 'mqtt', 'to': 'alarms', 'nodeAlarms': true}");

    relais.clients().connected(MQTT_5).publish("a\r", "1", 1);

    assertThat(MqttSocket.text(reader.receive()))
        .startsWith("Relais on ")
        .contains("control characters: the client");
  }

  @Test
  @Tag("faults")
  void a_notification_survives_an_outage_and_is_not_repeated_after_a_restart(@TempDir Path data) {
    restart("store=disk", "data=" + data);
    services.isDown = true;
    watchByNtfy();
    publish("freezer", -4);
    soon(() -> assertThat(api.get("/api/v1/channels").body()).contains("429: limit reached"));
    api.send("PUT", "/api/v1/alarms/" + alarm().get("id").asString() + "/acknowledge", null)
        .is(204);

    restart("store=disk", "data=" + data);
    services.isDown = false;
    awaitNotifications(WARM);
    soon(
        () ->
            assertThat(relais.administration().store().documents().all("notifications")).isEmpty());
    restart("store=disk", "data=" + data);

    assertThat(alarm().path("acknowledgedBy").asString()).isEqualTo("admin");
    publish("freezer", -18);
    awaitNotifications(WARM, NORMAL);
  }

  @Test
  @Tag("faults")
  void an_alarm_that_hysteresis_holds_stays_the_same_through_an_edit_and_a_restart(
      @TempDir Path data) {
    restart("store=disk", "data=" + data);
    watchByNtfy();
    String rule =
        "{'filter': 'freezer', 'fields': [{'from': 'value', 'unit': '°C'}], 'alarms': [{'name': 'Freezer too warm', 'field': 'value', 'above': -12, 'hysteresis': 3, 'durationSeconds': 1, 'channels': [%s]}]}";
    api.put("/api/v1/rules/freezer", json(rule.formatted("'phone'"))).is(204);
    publish("freezer", -4);
    awaitNotifications(WARM);
    String id = alarm().get("id").asString();
    publish("freezer", -13);

    api.put("/api/v1/channels/log", json("{'type': 'mqtt', 'to': 'alarms'}")).is(204);
    api.put("/api/v1/rules/freezer", json(rule.formatted("'phone', 'log'"))).is(204);
    soon(
        () ->
            assertThat(relais.administration().store().documents().all("notifications")).isEmpty());
    restart("store=disk", "data=" + data);

    soon(() -> assertThat(api.get("/metrics").body()).contains("{name=\"value-out-of-range\"} 1"));
    assertThat(alarm().get("id").asString()).isEqualTo(id);
    assertThat(services.messages).containsExactly(WARM);
    publish("freezer", -15);
    awaitNotifications(WARM, NORMAL);
  }

  @Test
  @Tag("cluster")
  void a_new_leader_takes_over_the_alarms_without_events() {
    nodes.embed();
    nodes.create("n1", "n2", "n3");
    api = nodes.api("n1");
    watchByNtfy();
    String bridge =
        "{'changes': {'bridges.b': {'url': 'mqtt://127.0.0.1:%d', 'topics': [{'filter': 'a'}]}}}"
            .formatted(ServerProcess.freePort());
    api.send("PATCH", "/api/v1/configuration", json(bridge)).is(200);
    publish("freezer", -4);
    awaitNotifications(WARM);
    soon(() -> assertThat(alarms("id")).hasSize(2));
    List<String> ids = alarms("id");
    String next = alarm().get("node").asString().equals("n2") ? "n3" : "n2";
    MqttSocket events =
        nodes.connect("n1", "events", options -> options).subscribe("$events/alarm/#", 0);

    soon(
        () -> api.post("/api/v1/cluster/transfer", json("{'node': '%s'}".formatted(next))).is(200));

    soon(() -> assertThat(alarms("node")).containsExactly(next, next));
    assertThat(alarms("id")).isEqualTo(ids);
    publish("freezer", -18);
    awaitNotifications(WARM, NORMAL);
    Packet.Publish first =
        Stream.generate(events::receive)
            .filter(event -> MqttSocket.text(event).matches(".*" + ALARMS + ".*"))
            .findFirst()
            .orElseThrow();
    assertThat(first.topic()).endsWith("cleared");
    assertThat(MqttSocket.text(first)).contains("value-out-of-range", next);
  }

  /// Ignores the alarms that a busy machine can cause.
  private List<String> alarms(String field) {
    return api.get("/api/v1/alarms")
        .get("items")
        .valueStream()
        .filter(alarm -> alarm.get("name").asString().matches(ALARMS))
        .map(alarm -> alarm.get(field).asString(""))
        .toList();
  }

  @Test
  void a_muted_alarm_is_notified_when_the_muting_ends() {
    watchByNtfy();
    publish("freezer", -4);
    String mute = "/api/v1/alarms/" + alarm().get("id").asString() + "/mute";
    awaitNotifications(WARM);

    api.put(mute, json("{'seconds': 3600}")).is(204);
    publish("freezer", -18);
    soon(
        () ->
            assertThat(relais.administration().store().documents().all("incidents").toString())
                .doesNotContain("Freezer"));
    publish("freezer", -3);

    assertThat(alarm().has("mutedUntil")).isTrue();
    assertThat(services.messages).containsExactly(WARM);
    api.put(mute, json("{'seconds': 0}")).is(204);
    awaitNotifications(WARM, WARM.replace("-4", "-3"));
  }

  @Test
  @Tag("cluster")
  void a_cluster_notifies_once_and_all_its_nodes_know_devices_and_boards() {
    nodes.create("n1", "n2", "n3");
    api = nodes.api("n1");
    watchByNtfy();
    api.put(
            "/api/v1/boards/Home",
            json(
                "{'tiles': [{'kind': 'value', 'title': 'T', 'measurement': 'freezer', 'field': 'value'}]}"))
        .is(204);
    nodes
        .connect("n2", "probe", options -> options)
        .publishRetained("homeassistant/sensor/f/config", json("{'stat_t': 'freezer'}"), 1)
        .publish("freezer", "-4", 1);
    awaitNotifications(WARM);
    String leader = alarm().get("node").asString();
    for (String node : List.of("n1", "n2", "n3")) {
      soon(
          () ->
              assertThat(List.of("boards/Home", "discovery/devices"))
                  .allSatisfy(
                      path ->
                          assertThat(nodes.api(node).get("/api/v1/" + path).body())
                              .contains("\"value\":-4.0")));
    }

    soon(() -> assertThat(api.get("/api/v1/boards/Home").body()).contains("Freezer too warm"));

    nodes.kill(leader);

    api = nodes.api(leader.equals("n1") ? "n2" : "n1");
    soon(() -> assertThat(alarm().get("node").asString()).isNotEqualTo(leader));
    publish("freezer", -18);
    awaitNotifications(WARM, NORMAL);
  }

  @Test
  void http_goes_through_the_proxy() {
    restart("proxy.url=" + services.url());

    Api.Answer trial =
        api.post(
            "/api/v1/channels/phone/test",
            json("{'type': 'ntfy', 'url': 'http://ntfy.invalid', 'to': 'home', 'insecure': true}"));

    assertThat(services.messages).as(trial.body()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 407})
  void a_refusal_by_the_proxy_is_reported_with_the_proxy_setting(int status) throws IOException {
    try (var proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      restart("proxy.url=127.0.0.1:" + proxy.getLocalPort());
      var trial =
          CompletableFuture.supplyAsync(
              () ->
                  api.post(
                      "/api/v1/channels/phone/test",
                      json("{'type': 'ntfy', 'url': 'https://ntfy.invalid', 'to': 'home'}")));
      proxy.setSoTimeout((int) ProcessCluster.TIMEOUT.toMillis());
      try (Socket client = proxy.accept()) {
        assertThat(client.getInputStream().readNBytes(7)).asString(UTF_8).isEqualTo("CONNECT");
        client
            .getOutputStream()
            .write("HTTP/1.1 %d No\r\nContent-Length: 0\r\n\r\n".formatted(status).getBytes(UTF_8));

        assertThat(trial.join().is(200).text("problem")).contains("proxy.url");
      }
    }
  }
}
