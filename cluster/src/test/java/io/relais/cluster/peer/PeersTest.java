package io.relais.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.relais.cluster.peer.Peers.Link;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What strangers can do at the port of a node.
class PeersTest {
  private static final int MAGIC = 0x52_4C_43_32;
  private static final int ENTRY = 1;

  private final BlockingQueue<byte[]> entries = new LinkedBlockingQueue<>();

  private final class Duties implements Peers.Duties {
    @Override
    public Presence presence() {
      return new Presence(
          "n1", Presence.Standing.EMPTY, "", false, false, new Roster(0, Map.of()), false, "", 0);
    }

    @Override
    public String onEntry(byte[] entry) {
      entries.add(entry);
      return "";
    }

    @Override
    public String onChange(Peers.Change change, String member) {
      return "there is no cluster";
    }

    @Override
    public Path holdCheckpoint() throws IOException {
      throw new IOException("There is none");
    }

    @Override
    public void releaseCheckpoint(Path held) {}
  }

  private final InetSocketAddress own = free();
  private final InetSocketAddress others = free();
  private final Map<String, InetSocketAddress> members = Map.of("n1", own, "n2", others);
  private final Peers node = new Peers("n1", own, members, null, new Duties());
  private final List<Socket> strangers = new ArrayList<>();

  PeersTest() throws IOException {}

  private static InetSocketAddress free() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new InetSocketAddress(free.getInetAddress(), free.getLocalPort());
    }
  }

  @AfterEach
  void close() throws IOException {
    node.close();
    for (Socket stranger : strangers) {
      stranger.close();
    }
  }

  private DataOutputStream connect() throws IOException {
    var socket = new Socket(own.getAddress(), own.getPort());
    strangers.add(socket);
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(MAGIC);
    return out;
  }

  /// Waits until the node has closed this connection.
  private static boolean isClosed(Socket stranger, int millis) throws IOException {
    stranger.setSoTimeout(millis);
    try {
      return stranger.getInputStream().read() < 0;
    } catch (SocketTimeoutException _) {
      return false;
    }
  }

  @Test
  void connections_that_say_nothing_do_not_keep_nodes_out() throws IOException {
    for (int i = 0; i < 100; i++) {
      connect();
    }

    assertThat(isClosed(strangers.getFirst(), 5_000)).isTrue();
    node.tellAbout(() -> "I am n1");
    try (var second = new Peers("n2", others, members, null, new Duties())) {
      assertThat(second.about("n1")).isEqualTo("I am n1");
    }
    assertThat(isClosed(strangers.getLast(), 1)).isFalse();
  }

  @Test
  void a_node_sends_entries_on_one_connection() throws Exception {
    for (int i = 0; i < 2; i++) {
      DataOutputStream out = connect();
      out.writeUTF("n2");
      out.writeUTF("");
      out.writeByte(ENTRY);
      out.writeUTF("n1");
      out.writeInt(0);
      assertThat(entries.poll(10, TimeUnit.SECONDS)).isEmpty();
      out.writeInt(30 << 20);
    }

    assertThat(isClosed(strangers.getFirst(), 5_000)).isTrue();
    assertThat(isClosed(strangers.getLast(), 1)).isFalse();
  }

  @Test
  void a_node_does_not_answer_for_one_that_had_its_address() throws IOException {
    try (var second = new Peers("n2", others, Map.of("n3", own), null, new Duties())) {
      assertThatThrownBy(() -> second.about("n3")).isInstanceOf(IOException.class);
      assertThat(second.presentNow()).isEmpty();
    }
  }

  @Test
  void a_long_name_is_refused_before_it_arrives() throws IOException {
    connect().writeShort(65_535);

    assertThat(isClosed(strangers.getFirst(), 5_000)).isTrue();
  }

  @Test
  void an_announced_length_takes_no_memory() throws IOException {
    var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var sender = new Socket(server.getInetAddress(), server.getLocalPort())) {
      var link = new Link(server.accept(), null, false);
      new DataOutputStream(sender.getOutputStream()).writeInt(30 << 20);
      sender.shutdownOutput();
      long before = thread.getCurrentThreadAllocatedBytes();

      assertThatThrownBy(() -> link.read(32 << 20)).isInstanceOf(EOFException.class);

      assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(10 << 20);
      link.socket.close();
    }
  }
}
