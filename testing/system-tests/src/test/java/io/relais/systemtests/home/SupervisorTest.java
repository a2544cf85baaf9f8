package io.relais.systemtests.home;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests that a node announces itself to a fake of the Home Assistant Supervisor API.
class SupervisorTest {
  private final Map<String, JsonNode> posted = new ConcurrentHashMap<>();
  @AutoClose private final FakeHttpServer supervisor = new FakeHttpServer().on("/", this::respond);

  private Response respond(Request request) {
    if (!request.method().equals("POST") || !request.header("Authorization").equals("Bearer t")) {
      return new Response(400, "{\"result\":\"error\"}");
    }
    posted.put(request.path(), Json.MAPPER.readTree(request.body()));
    return new Response(200, "{\"result\":\"ok\"}");
  }

  @Test
  void home_assistant_and_its_apps_get_logins_that_outlast_a_restart(@TempDir Path data)
      throws IOException {
    int port = ServerProcess.freePort();
    String[] settings = {
      "store=disk",
      "data=" + data,
      "listeners.0.bind=0.0.0.0:" + port,
      "home-assistant.host=local-relais",
      "home-assistant.token=t",
      "home-assistant.supervisor=" + supervisor.url()
    };
    try (var relais = EmbeddedRelais.start(settings)) {
      soon(() -> assertThat(posted).containsOnlyKeys("/services/mqtt", "/discovery"));
      Map<String, JsonNode> first = Map.copyOf(posted);
      posted.clear();

      relais.restart(settings);

      soon(() -> assertThat(posted).isEqualTo(first));
      for (JsonNode login : first.values()) {
        assertThat(login.findPath("port").asInt()).isEqualTo(port);
        relais
            .clients()
            .open(MQTT_5)
            .connect(
                "c",
                options ->
                    options
                        .username(login.findPath("username").asString())
                        .password(login.findPath("password").asString()));
      }
    }
  }
}
