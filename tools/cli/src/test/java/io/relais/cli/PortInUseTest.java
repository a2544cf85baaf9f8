package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.relais.node.loader.Loaded;
import io.relais.server.ServerNode;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Checks that the options suggested for a port that is in use work when they are pasted into the
/// command.
class PortInUseTest {
  private static final String BEFORE_OPTIONS = "add these options: ";

  private final List<ServerSocket> occupied = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void release() throws IOException {
    for (ServerSocket socket : occupied) {
      socket.close();
    }
  }

  @Test
  void one_message_suggests_replacements_for_all_ports_that_are_in_use() throws IOException {
    int mqtt = occupy();
    int webSocket = occupy();
    int dashboard = occupy();
    String options =
        "--set store=memory --listen 127.0.0.1:%d --listen websocket://127.0.0.1:%d --set admin.bind=127.0.0.1:%d"
            .formatted(mqtt, webSocket, dashboard);

    String message = failure(options);

    assertThat(message)
        .contains(
            "Ports %d, %d, %d are in use, probably by a running mosquitto or another Relais."
                .formatted(mqtt, webSocket, dashboard));
    start(options + " " + advice(message)).close();
  }

  @Test
  void a_listener_from_a_configuration_file_keeps_its_other_settings() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("relais.yaml"),
            """
            store: memory
            admin: { bind: "127.0.0.1:0" }
            listeners:
              - { bind: "127.0.0.1:0" }
              - { bind: "127.0.0.1:%d", transport: websocket, name: web }
            """
                .formatted(occupy()));

    String advice = advice(failure("-c " + file));

    assertThat(advice).matches("--set listeners\\.1\\.bind=127\\.0\\.0\\.1:\\d+");
    try (ServerNode node = start("-c " + file + " " + advice)) {
      assertThat(node.serving()).hasSize(2);
      assertThat(node.serving().getLast().listener().name()).isEqualTo("web");
    }
  }

  @Test
  void mosquitto_is_not_blamed_for_the_port_of_the_dashboard() throws IOException {
    String options =
        "--set store=memory --listen 127.0.0.1:0 --set admin.bind=127.0.0.1:" + occupy();

    String message = failure(options);

    assertThat(message).contains("probably by another Relais").doesNotContain("mosquitto");
    start(options + " " + advice(message)).close();
  }

  @Test
  void the_port_of_a_cluster_is_changed_in_its_members() throws IOException {
    String options =
        "--listen 127.0.0.1:0 --set admin.bind=127.0.0.1:0 --set node.id=n1 --set data=%s --set cluster.members=n1=127.0.0.1:%d"
            .formatted(folder, occupy());

    String message = failure(options);

    assertThat(message).contains("give every node the same cluster.members");
    start(options + " " + advice(message)).close();
  }

  @Test
  void cluster_try_suggests_a_command_with_free_ports() throws IOException {
    int port = occupy();
    Path dir = folder.resolve("try");

    Ran result = Ran.relais("cluster", "try", "--port", "" + port, "--dir", dir.toString());

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err())
        .contains("Port " + port + " is in use", "mosquitto")
        .containsPattern("relais cluster try --port \\d+ --dir '.*/try'")
        .doesNotContain("--port " + port);
    assertThat(dir).as("a saved cluster would keep its ports").doesNotExist();
  }

  /// Occupies a port below those used by other tests and by outgoing connections, so that the
  /// suggested replacement port stays free.
  private int occupy() throws IOException {
    for (int port = 4_000; ; port += 10) {
      try {
        occupied.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        return port;
      } catch (BindException inUse) {
        if (port >= 5_000) {
          throw inUse;
        }
      }
    }
  }

  private static String failure(String options) {
    return String.valueOf(
        catchThrowableOfType(IOException.class, () -> start(options).close()).getMessage());
  }

  private static String advice(String message) {
    assertThat(message).contains(BEFORE_OPTIONS);
    return message.substring(message.indexOf(BEFORE_OPTIONS) + BEFORE_OPTIONS.length());
  }

  private static ServerNode start(String options) throws IOException {
    Loaded loaded =
        CommandLine.populateCommand(new ConfigurationOptions(), options.split(" ", -1)).load();
    return ServerNode.start(loaded, ServerNode.Extensions.NONE, "test", _ -> {});
  }
}
