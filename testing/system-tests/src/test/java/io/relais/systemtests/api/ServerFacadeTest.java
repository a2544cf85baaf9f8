package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.relais.protocol.Property;
import io.relais.server.Relais;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerFacadeTest {
  private final int port = ServerProcess.freePort();

  @TempDir private Path folder;

  private Path file(String topicAliases) throws IOException {
    return Files.writeString(
        folder.resolve("relais.yaml"),
        """
        store: memory
        admin: {bind: "127.0.0.1:0"}
        listeners: [{bind: "127.0.0.1:%d"}]
        limits: {topic-alias: %s}
        """
            .formatted(port, topicAliases));
  }

  private int topicAliases() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    try (var client = new MqttSocket("client", Link.tcp(address), MQTT_5)) {
      return client.connect("c").properties().intValue(Property.TOPIC_ALIAS_MAXIMUM, 0);
    }
  }

  @Test
  void a_program_starts_the_server_from_a_file_and_reloads_it() throws IOException {
    try (Relais relais = Relais.start(file("5"));
        Api api = Api.at(relais.api(), null)) {
      assertThat(relais.isReady()).isTrue();
      api.get("/health/ready").is(200);
      api.post("/api/v1/session", Api.signIn("admin", "public")).is(401);
      String password = relais.firstSignIn().orElseThrow().replaceFirst(".* ", "");
      api.post("/api/v1/session", Api.signIn("admin", password)).is(200);
      assertThat(topicAliases()).isEqualTo(5);

      file("7");
      relais.reload();

      assertThat(topicAliases()).isEqualTo(7);
    }
  }

  @Test
  void an_invalid_file_is_refused_with_the_place_of_the_error() throws IOException {
    Path invalid = file("many");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Relais.start(invalid))
        .withMessageContainingAll("relais.yaml:4", "limits.topic-alias");
  }
}
