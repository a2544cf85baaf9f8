package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
class BackupDrillTest {
  @TempDir private Path folder;

  private EmbeddedRelais start(String data, String... more) {
    return EmbeddedRelais.start(
        Stream.concat(Stream.of("store=disk", "data=" + folder.resolve(data)), Stream.of(more))
            .toArray(String[]::new));
  }

  @Test
  void backups_work_through_pipes_and_truncation_is_reported() throws IOException {
    try (var node = start("real");
        Api api = Api.ready(node)) {
      String output =
          Script.run(
              folder,
              node,
              api,
              """
          relais store backup - | cat >first
          test ! -e ./-
          relais store backup /dev/fd/1 | relais store restore - second
          mkfifo pipe
          relais store verify pipe & relais store backup pipe; wait $!
          test -p pipe
          head -c 900 first | relais store restore - third || echo restore $?
          head -c -5 first | relais store verify - || echo verify $?
          relais store export second -o - | relais store import fourth -i -
          relais store export second -o - >/dev/full || echo export $?
          """);

      assertThat(output)
          .containsSubsequence(
              "OK",
              "OK",
              "is incomplete",
              "restore 1",
              "is incomplete",
              "verify 1",
              "Imported",
              "export 1");
      assertThat(api.get("/metrics").body())
          .containsPattern("relais_backup_last_timestamp_seconds [1-9]");
    }
  }

  @Test
  void the_restore_drill_in_the_manual_takes_no_messages_from_a_live_bridge() throws IOException {
    var service = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    try (service;
        var other = EmbeddedRelais.start();
        var node = start("real");
        Api api = Api.ready(node)) {
      String changes =
          "{'changes': {'bridges.up': {'url': 'mqtt://127.0.0.1:%d', 'topics': [{'filter': 'in/#', 'direction': 'in', 'qos': 1}]}}}"
              .formatted(other.tcp().getPort());
      MqttSocket subscriber = node.clients().connected(MQTT_5).subscribe("in/#", 1);
      MqttSocket publisher =
          other.clients().connected(MQTT_5).publishRetained("in/first", "kept", 1);
      api.send("PATCH", "/api/v1/configuration", Api.json(changes)).is(200);
      assertThat(subscriber.receive().topic()).isEqualTo("in/first");
      long connections = other.count(Counter.CONNECTIONS_ACCEPTED);

      assertThat(restoreAsInTheManual(node, api)).contains("bridges.up", "isolated");
      String url = "http://127.0.0.1:" + service.getLocalPort();
      try (var copy =
          start(
              "drill",
              "webhooks.0.name=w",
              "webhooks.0.url=" + url,
              "webhooks.0.events=client.connected",
              "metrics.otlp.url=" + url,
              "metrics.otlp.interval=1s",
              "telemetry.sinks.s.type=http",
              "telemetry.sinks.s.url=" + url,
              "telemetry.rules.r.filter=r",
              "telemetry.rules.r.to=s")) {
        MqttSocket copySubscriber =
            copy.clients().connected(MQTT_5).publish("r", "1", 1).subscribe("in/#", 1);
        assertThat(MqttSocket.text(copySubscriber.receive())).isEqualTo("kept");
        service.setSoTimeout(2_000);
        assertThatThrownBy(service::accept).isInstanceOf(SocketTimeoutException.class);
        for (int i = 0; i < 100; i++) {
          publisher.publish("in/" + i, "x", 1);
          assertThat(subscriber.receive().topic()).isEqualTo("in/" + i);
        }
        copySubscriber.expectSilence();
        assertThat(other.count(Counter.CONNECTIONS_ACCEPTED)).isEqualTo(connections);
      }
    }
  }

  @Test
  void the_drill_starts_without_the_original_listeners_and_grants_no_extra_access()
      throws IOException {
    try (var node = start("real", "listeners.0.name=devices", "listeners.1.name=backend");
        Api api = Api.ready(node)) {
      String declaration =
          """
          {'configuration': {'tenants': {'acme': {'listeners': ['devices']}, 'globex': {'users': ['gus']}}},
           'users': {'gus': {'password': 'a password of gus'}, 'ann': {'password': 'a password of ann'}},
           'access-rules': [
             {'effect': 'deny', 'action': 'all', 'filter': '+/firmware', 'listener': 'devices'},
             {'effect': 'allow', 'action': 'all', 'filter': '+/admin', 'listener': 'backend'},
             {'effect': 'deny', 'action': 'all', 'filter': '+/admin'},
             {'effect': 'allow', 'action': 'all', 'filter': '#'}]}
          """;
      api.put("/api/v1/declaration", Api.json(declaration)).is(200);
      assertThat(
              api.put(
                      "/api/v1/declaration",
                      Api.json(declaration.replace("['devices']", "['devicse']")))
                  .is(400)
                  .body())
          .contains("has 'devicse'; the listeners are devices, backend");
      assertThat(
              api.put(
                      "/api/v1/declaration?dryRun=true",
                      Api.json(declaration.replace("'backend'", "'bakcend'")))
                  .is(200)
                  .body())
          .contains("Access rule 2 names the listener 'bakcend'");
      node.clients().connected(MQTT_5).publishRetained("status", "of acme", 1);
      restoreAsInTheManual(node, api);
    }

    try (var copy = start("drill")) {
      copy.clients()
          .open(MQTT_5)
          .sendConnect("a", options -> options.username("ann").password("a password of ann"))
          .expectRefused(ReasonCode.NOT_AUTHORIZED);
      copy.clients()
          .open(MQTT_5)
          .sendConnect("b", options -> options)
          .expectRefused(ReasonCode.NOT_AUTHORIZED);
      assertThat(Stream.of("status", "firmware", "admin"))
          .filteredOn(topic -> mayPublish(copy, "gus", topic))
          .containsExactly("status");
    }
    try (var copy = start("drill", "listeners.0.name=devices");
        Api api = Api.ready(copy, Api.PASSWORD)) {
      MqttSocket device = copy.clients().connected(MQTT_5).subscribe("status", 1);
      assertThat(MqttSocket.text(device.receive())).isEqualTo("of acme");
      assertThat(api.get("/api/v1/configuration?limit=1000").is(200).get("items"))
          .filteredOn(item -> item.get("key").asString().equals("listeners.0.tenants-only"))
          .extracting(item -> item.get("value").asString())
          .containsExactly("true");
    }
    Files.delete(folder.resolve("drill/isolated"));
    assertThatThrownBy(() -> start("drill"))
        .hasMessageContaining("has 'devices'; the listeners are");
  }

  private static boolean mayPublish(EmbeddedRelais node, String user, String topic) {
    MqttSocket client =
        node.clients()
            .connected(MQTT_5, options -> options.username(user).password("a password of " + user));
    return !client.sendPublish(topic, "x", 1, 1).expect(Packet.Puback.class).reason().isError();
  }

  /// Creates a backup and restores it with the commands from "Try a backup" in the manual. Stops
  /// before `relais start`, so the restored copy is not started.
  private String restoreAsInTheManual(EmbeddedRelais node, Api api) throws IOException {
    String drill =
        Files.readString(Commands.inRepository("docs/backup-and-upgrade.md"))
            .split("## Try a backup", -1)[1]
            .split("```(sh)?", -1)[1];
    return Script.run(
        folder,
        node,
        api,
        "relais store backup relais.backup" + drill.substring(0, drill.indexOf("relais start")));
  }
}
