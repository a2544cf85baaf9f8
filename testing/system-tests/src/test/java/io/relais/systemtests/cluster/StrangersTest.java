package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.ClusterFormats;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.ServerProcess;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests requests from impostors. Without TLS, any process on the same machine can claim to be a
/// node.
class StrangersTest {
  private static final int MAGIC = 0x52_4C_43_33;
  private static final int PRESENCE = 0;
  private static final int ENTRY = 1;

  private final int port = ServerProcess.freePort();

  private Socket open(String cluster, int request) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(10_000);
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(MAGIC);
    ClusterFormats.OWN.write(out);
    out.writeUTF("n1");
    out.writeUTF(cluster);
    out.writeByte(request);
    return socket;
  }

  private String cluster() throws IOException {
    try (Socket socket = open("", PRESENCE)) {
      var in = new DataInputStream(socket.getInputStream());
      ClusterFormats.read(in);
      in.readUTF(); // the node's name
      // whether the node has no data, standalone data or cluster data (`Presence.Standing`)
      in.readUTF();
      return in.readUTF();
    }
  }

  @Test
  void an_entry_that_cannot_be_read_does_not_get_into_the_log(@TempDir Path data)
      throws IOException {
    try (var node =
        EmbeddedRelais.start(
            "node.id=n1", "store=disk", "data=" + data, "cluster.members=n1=127.0.0.1:" + port)) {
      try (Socket stranger = open(cluster(), ENTRY)) {
        var out = new DataOutputStream(stranger.getOutputStream());
        out.writeUTF("n1");
        out.writeInt(3);
        out.writeBytes("abc");
        assertThat(stranger.getInputStream().read()).as("the end of the connection").isEqualTo(-1);
      }

      node.clients().connected(MQTT_5).publish("t", "message", 1);
    }
  }
}
