package io.relais.systemtests.plugins;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.api.Api;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a program that embeds `relais-server` in the way that release ee8dce79 allowed.
@Tag("compatibility")
class ReleasedProgramTest {
  @Test
  void the_program_compiles_and_runs_and_its_policy_survives_a_change_of_the_rules(
      @TempDir Path folder) throws IOException {
    Path classes = PluginJar.compile("Released", folder);
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "@" + Commands.inRepository("testing/jvm.options"),
            "-cp",
            classes + File.pathSeparator + System.getProperty("java.class.path"),
            "Released",
            Api.PASSWORD);
    try (var program =
        ServerProcess.start("Released", command, folder, line -> line.startsWith("ready "))) {
      String[] ports = program.awaitReady().split(" ", -1);
      try (var clients =
              new Clients(
                  new BrokerUnderTest.Elsewhere(
                      new InetSocketAddress(
                          InetAddress.getLoopbackAddress(), Integer.parseInt(ports[1]))));
          Api api =
              Api.ready(
                  new InetSocketAddress(
                      InetAddress.getLoopbackAddress(), Integer.parseInt(ports[2])))) {
        MqttSocket ann =
            clients.connected(MQTT_5, options -> options.username("ann")).publish("open", "x", 1);

        api.put(
                "/api/v1/authorization/rules",
                json("[{'effect': 'deny', 'filter': 'ruled'}, {'effect': 'allow', 'filter': '#'}]"))
            .is(204);

        for (String topic : List.of("closed", "ruled")) {
          assertThat(
                  ann.sendPublish(topic, "x", 1, ann.nextPacketId())
                      .expect(Packet.Puback.class)
                      .reason())
              .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        }
        assertThat(api.post("/api/v1/explain/publish", json("{'topic': 'closed'}")).body())
            .containsSubsequence(
                "rule 2 of 2 decides", "the application's policy does not allow this");
        await()
            .untilAsserted(
                () ->
                    assertThat(program.output())
                        .contains("tapped own", "ApiClient 418 1048576", "tapped open"));
      }
    }
  }
}
