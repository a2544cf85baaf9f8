package io.relais.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.ClusterFormats;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class VersionsTest {
  /// Starts a server that responds like a node of a much later version.
  private static ServerSocket laterNode() throws IOException {
    var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual()
        .start(
            () -> {
              while (!server.isClosed()) {
                try (Socket connection = server.accept()) {
                  new ClusterFormats(99, 98, 99)
                      .write(new DataOutputStream(connection.getOutputStream()));
                  connection.getInputStream().readAllBytes();
                } catch (IOException e) {
                  LoggerFactory.getLogger(VersionsTest.class).debug("A connection has ended", e);
                }
              }
            });
    return server;
  }

  @Test
  void a_node_does_not_start_if_most_members_are_incompatible(@TempDir Path data)
      throws IOException {
    try (ServerSocket second = laterNode();
        ServerSocket third = laterNode();
        var node =
            RelaisProcess.launch(
                Map.of(),
                "node.id=n1",
                "store=disk",
                "data=" + data,
                "cluster.members=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                    .formatted(
                        ServerProcess.freePort(), second.getLocalPort(), third.getLocalPort()))) {

      assertThat(node.process().awaitEnd(Duration.ofSeconds(90))).isEqualTo(1);

      assertThat(node.output())
          .contains("incompatible version", "writes cluster format 99 and reads 98 to 99");
    }
  }
}
