package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.ManualExamples;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's examples for a class of students and for a thermostat.
@Tag("tools")
class RecipesTest {
  private static final String PASSWORD = "a long password";

  private final int apiPort = ServerProcess.freePort();
  @TempDir private Path folder;

  private RelaisProcess start(String page, String heading) throws IOException {
    Path file =
        Files.writeString(folder.resolve("relais.yaml"), ManualExamples.yaml(page, heading));
    return RelaisProcess.start(
        file, Map.of("RELAIS_ADMIN_PASSWORD", Api.PASSWORD), "admin.bind=127.0.0.1:" + apiPort);
  }

  private static MqttSocket member(Api api, Clients clients, String name, String group) {
    String user =
        "{'username': '%s', 'password': '%s', 'groups': ['%s']}".formatted(name, PASSWORD, group);
    api.post("/api/v1/users", json(user)).is(201);
    return clients.connected(MQTT_5, connect -> connect.username(name).password(PASSWORD));
  }

  @Test
  void students_have_their_own_topics() throws IOException {
    try (RelaisProcess relais = start("access-rules.md", "A class of students");
        Api api = Api.ready(new InetSocketAddress(InetAddress.getLoopbackAddress(), apiPort))) {
      var clients = new Clients(relais);
      MqttSocket teacher =
          member(api, clients, "tess", "teachers").subscribe("class/students/#", 0);
      MqttSocket ann = member(api, clients, "ann", "students").subscribe("class/teacher/#", 0);

      ann.publish("class/students/ann/temperature", "21", 1);
      assertThat(MqttSocket.text(teacher.receive())).isEqualTo("21");
      teacher.publish("class/teacher/task", "measure", 1);
      assertThat(MqttSocket.text(ann.receive())).isEqualTo("measure");

      for (String topic : List.of("class/students/ben/temperature", "class/teacher/task")) {
        assertThat(ann.sendPublish(topic, "x", 1, 9).expect(Packet.Puback.class).reason())
            .isEqualTo(ReasonCode.NOT_AUTHORIZED);
      }
      assertThat(
              ann.suback(Properties.NONE, MqttSocket.subscription("class/students/ben/#", 0))
                  .reasons())
          .containsExactly(ReasonCode.NOT_AUTHORIZED);
    }
  }

  @Test
  void the_thermostat_switches_only_outside_its_band() throws IOException {
    try (RelaisProcess relais = start("republishing.md", "A thermostat")) {
      var clients = new Clients(relais);
      MqttSocket heater = clients.connected(MQTT_3_1_1).subscribe("cmnd/hall-heater/POWER", 0);
      MqttSocket sensor = clients.connected(MQTT_3_1_1);

      for (double reading : List.of(19.0, 20.0, 21.0, 20.0, 19.4)) {
        sensor.publish("tele/hall/SENSOR", json("{'temperature': " + reading + "}"), 0);
      }

      assertThat(Stream.generate(heater::receive).limit(3).map(MqttSocket::text))
          .containsExactly("ON", "OFF", "ON");
    }
  }
}
