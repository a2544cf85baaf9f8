package io.relais.cli;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.relais.server.ServerNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the MQTT clients of [Training] against a single node. `Training` is the workload that
/// creates the JVM's startup cache.
@Tag("modules")
class TrainingTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @AutoClose private final ServerNode node;
  private final int port;

  TrainingTest(@TempDir Path folder) throws IOException {
    Path users = Files.writeString(folder.resolve("users"), TrainingFleet.PASSWORD_FILE);
    var options = new ConfigurationOptions();
    options.listen = List.of("127.0.0.1:0");
    options.set =
        List.of("store=memory", "admin.bind=127.0.0.1:0", "authentication.password-file=" + users);
    node = ServerNode.start(options.load(), ServerNode.Extensions.NONE, "test", _ -> {});
    port = ((InetSocketAddress) node.serving().getFirst().address()).getPort();
  }

  @Test
  void the_clients_get_every_response_and_message_that_they_expect() {
    assertTimeoutPreemptively(
        TIMEOUT,
        () -> {
          TrainingFleet.visit(port);
          TrainingFleet.exchange(port, port);
          try (var traffic = new TrainingTraffic(port, false)) {
            traffic.leaveMessage();
            traffic.broadcast(600);
            traffic.sendInPairs(600);
            traffic.fillAndDrainQueues(600);
          }
        });
  }

  @Test
  void the_remaining_messages_are_skipped_after_the_time_limit() throws IOException {
    try (var traffic = new TrainingTraffic(port, false, Duration.ofMillis(500))) {
      assertTimeoutPreemptively(
          TIMEOUT,
          () -> {
            traffic.fillAndDrainQueues(Integer.MAX_VALUE);
            traffic.broadcast(Integer.MAX_VALUE);
            traffic.sendInPairs(Integer.MAX_VALUE);
          });
    }
  }
}
