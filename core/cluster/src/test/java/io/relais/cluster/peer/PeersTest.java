package io.relais.cluster.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.relais.storage.ClusterFormats;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests what unknown clients can do on a node's cluster port.
class PeersTest {
  private static final int MAGIC = 0x52_4C_43_33;
  private static final int ENTRY = 1;

  private final BlockingQueue<byte[]> entries = new LinkedBlockingQueue<>();
  private volatile String cluster = "";

  private final class Duties implements Peers.Duties {
    private String name = "n1";

    @Override
    public Presence presence() {
      return new Presence(
          name,
          Presence.Standing.EMPTY,
          cluster,
          false,
          false,
          new Roster(0, 2, Roster.ofFounders(members).seats()),
          false,
          "",
          0,
          "raft",
          2,
          -1,
          null,
          new Health(1, false, false, false, 0, List.of(), 0, -1, Long.MAX_VALUE));
    }

    @Override
    public boolean onEntry(byte[] entry) {
      return entries.add(entry) && entry.length > 1;
    }

    @Override
    public String onChange(Peers.Change change, String member) {
      return "there is no cluster";
    }
  }

  private final InetSocketAddress localAddress = free();
  private final InetSocketAddress otherAddress = free();
  private final Map<String, InetSocketAddress> members =
      Map.of("n1", localAddress, "n2", otherAddress);
  private final Peers node = new Peers("n1", localAddress, members, null, new Duties());
  private final List<Socket> clients = new ArrayList<>();

  PeersTest() throws IOException {}

  private static InetSocketAddress free() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new InetSocketAddress(free.getInetAddress(), free.getLocalPort());
    }
  }

  @AfterEach
  void close() throws IOException {
    node.close();
    for (Socket client : clients) {
      client.close();
    }
  }

  private DataOutputStream connect() throws IOException {
    return connect(ClusterFormats.OWN);
  }

  private DataOutputStream connect(ClusterFormats formats) throws IOException {
    var socket = new Socket(localAddress.getAddress(), localAddress.getPort());
    clients.add(socket);
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(MAGIC);
    formats.write(out);
    return out;
  }

  /// Waits up to `millis`, and returns whether the node has closed this connection.
  private static boolean isClosed(Socket client, int millis) throws IOException {
    client.setSoTimeout(millis);
    try {
      return client.getInputStream().read() < 0;
    } catch (SocketTimeoutException _) {
      return false;
    }
  }

  @Test
  void silent_connections_do_not_keep_nodes_out() throws IOException {
    for (int i = 0; i < 100; i++) {
      connect();
    }

    assertThat(isClosed(clients.getFirst(), 5_000)).isTrue();
    node.setAbout(() -> "I am n1");
    try (var second = new Peers("n2", otherAddress, members, null, new Duties())) {
      assertThat(second.about("n1")).isEqualTo("I am n1");
    }
    assertThat(isClosed(clients.getLast(), 1)).isFalse();
  }

  /// This matters because a node that rejoins a cluster closes its listener and opens a new one.
  @Test
  void the_address_is_free_as_soon_as_a_node_has_closed() throws IOException {
    for (int i = 0; i < 100; i++) {
      try (var second = new Peers("n2", otherAddress, members, null, new Duties())) {
        assertThat(second.about("n1")).isEmpty();
      }
      new ServerSocket(otherAddress.getPort(), 1, otherAddress.getAddress()).close();
    }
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

    assertThat(isClosed(clients.getFirst(), 5_000)).isTrue();
    assertThat(isClosed(clients.getLast(), 1)).isFalse();
  }

  @Test
  void a_node_rejects_requests_for_a_node_that_used_to_have_its_address() throws IOException {
    try (var second =
        new Peers("n2", otherAddress, Map.of("n3", localAddress), null, new Duties())) {
      assertThatThrownBy(() -> second.about("n3")).isInstanceOf(IOException.class);
      assertThat(second.presentNow()).isEmpty();
    }
  }

  @Test
  void a_node_polls_a_peer_repeatedly_on_the_same_connection() throws IOException {
    try (var n2 = listenAsN2();
        Socket watch = awaitWatch(n2).socket) {
      for (int i = 0; i < 3; i++) {
        assertThat(watch.getInputStream().read()).isZero();
        var response = new ByteArrayOutputStream();
        presenceOfN2().write(new DataOutputStream(response));
        response.writeBytes("a later field".getBytes(ISO_8859_1));
        Peers.write(response.toByteArray(), new DataOutputStream(watch.getOutputStream()));
      }

      assertThat(node.present()).containsKey("n2");
      await().atMost(Duration.ofSeconds(60)).until(() -> node.present().isEmpty());
    }
  }

  @Test
  void a_peer_that_closes_its_watch_is_polled_on_a_new_connection() throws IOException {
    try (var n2 = listenAsN2()) {
      for (int i = 0; i < 3; i++) {
        Link watch = awaitWatch(n2);
        assertThat(node.present()).containsKey("n2");
        watch.socket.close();
      }
    }
  }

  @Test
  void the_leader_reports_whether_it_has_accepted_an_entry() throws IOException {
    cluster = "c";
    var duties = new Duties();
    duties.name = "n2";
    try (var second = new Peers("n2", otherAddress, members, null, duties)) {
      await().atMost(Duration.ofSeconds(60)).until(() -> second.present().containsKey("n1"));

      assertThat(second.sendEntry("n1", new byte[3 << 20])).isEqualTo(Receipt.TAKEN);
      assertThat(second.sendEntry("n1", new byte[1])).isEqualTo(Receipt.REFUSED);
      assertThat(entries).extracting(entry -> entry.length).containsExactly(3 << 20, 1);
    }
  }

  @Test
  void an_offered_entry_is_sent_once_and_has_its_own_receipt() throws IOException {
    cluster = "c";
    var duties = new Duties();
    duties.name = "n2";
    try (var second = new Peers("n2", otherAddress, members, null, duties)) {
      await().atMost(Duration.ofSeconds(60)).until(() -> second.present().containsKey("n1"));
      assertThat(second.offerEntry("n1", new byte[2])).as("without a connection").isFalse();
      second.sendEntry("n1", new byte[2]);

      assertThat(second.offerEntry("n1", new byte[1 << 20])).as("a large one").isFalse();
      assertThat(second.offerEntry("n1", new byte[3])).isTrue();
      assertThat(second.offerEntry("n1", new byte[1])).isTrue();

      assertThat(second.sendEntry("n1", new byte[1])).isEqualTo(Receipt.REFUSED);
      assertThat(second.offerEntry("n1", new byte[4])).as("after a refusal").isFalse();
      assertThat(entries).extracting(entry -> entry.length).containsExactly(2, 3, 1);
    }
  }

  @Test
  void a_node_responds_to_repeated_requests_on_a_watch() throws IOException {
    var link = new Link(new Socket(localAddress.getAddress(), localAddress.getPort()), null, true);
    link.out.writeInt(MAGIC);
    ClusterFormats.OWN.write(link.out);
    link.out.writeUTF("n2");
    link.out.writeUTF(cluster);
    link.out.writeByte(Peers.Request.WATCH.ordinal());
    link.out.writeUTF("n1");
    try (var watch = new Watch()) {
      watch.begin(link, 60_000);

      for (int i = 0; i < 3; i++) {
        assertThat(watch.poll()).extracting(Presence::node).isEqualTo("n1");
      }
    }
  }

  private ServerSocket listenAsN2() throws IOException {
    cluster = "c";
    var server = new ServerSocket(otherAddress.getPort(), 50, otherAddress.getAddress());
    server.setSoTimeout(60_000);
    return server;
  }

  private Presence presenceOfN2() {
    var duties = new Duties();
    duties.name = "n2";
    return duties.presence();
  }

  /// Acts as n2 and responds to status requests until the node opens a `WATCH` connection, which it
  /// keeps open to poll n2's status. Returns that connection.
  private Link awaitWatch(ServerSocket n2) throws IOException {
    while (true) {
      var link = new Link(n2.accept(), null, false);
      // Bypass the link's buffer, which would also consume the bytes after the greeting.
      var greeting = new DataInputStream(link.socket.getInputStream());
      greeting.skipNBytes(Integer.BYTES + 3);
      assertThat(greeting.readUTF()).isEqualTo("n1");
      var _ = greeting.readUTF(); // the sender's cluster ID
      int kind = greeting.read();
      if (kind == Peers.Request.WATCH.ordinal()) {
        assertThat(greeting.readUTF()).isEqualTo("n2");
        return link;
      }
      try (link.socket) {
        ClusterFormats.OWN.write(link.out);
        presenceOfN2().write(link.out);
        link.out.flush();
      }
    }
  }

  @Test
  void a_long_name_is_refused_before_it_arrives() throws IOException {
    connect().writeShort(65_535);

    assertThat(isClosed(clients.getFirst(), 5_000)).isTrue();
  }

  @Test
  void a_declared_length_allocates_no_memory_in_advance() throws IOException {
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

  /// Before you change this test, read "Rolling upgrades" in docs/internals/releases.md.
  @Test
  void the_greeting_of_format_2_never_changes() throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(60_000);
      node.setMembers(Map.of("n3", (InetSocketAddress) server.getLocalSocketAddress()));

      try (Socket accepted = server.accept()) {
        assertThat(HexFormat.of().formatHex(accepted.getInputStream().readAllBytes()))
            .isEqualTo("524c4333" + "020109" + "00026e31" + "0000" + "00");
      }
    }
    assertThat(Peers.Request.values())
        .extracting(Enum::name)
        .startsWith(
            "PRESENCE",
            "ENTRY",
            "CHANGE",
            "CHECKPOINT",
            "ABOUT",
            "BUS",
            "QUESTION",
            "ROSTER",
            "WATCH",
            "ANSWERED_ENTRY",
            "TRANSFER",
            "ADDRESS",
            "LOG");
    assertThat(Peers.Change.values())
        .extracting(Enum::name)
        .contains("RESIGN", "JOIN", "REMOVE", "TRANSFER", "DRAIN", "RESUME");
  }

  /// Before you change this test, read "Rolling upgrades" in docs/internals/releases.md.
  @Test
  void the_presence_never_changes_but_may_grow() throws IOException {
    Roster roster =
        new Roster(6, 1, Map.of()).with("n1", InetSocketAddress.createUnresolved("h", 9), true);
    var presence =
        new Presence(
            "n1",
            Presence.Standing.MEMBER,
            "c",
            true,
            false,
            roster,
            true,
            "h:1",
            0,
            "raft",
            1,
            -1,
            null,
            new Health(1, false, false, false, 0, List.of(), 0, -1, Long.MAX_VALUE));
    String recorded = "\0\2n1\0\6MEMBER\0\1c\1\0\0\n7\nn1 h 9 7\1\0\3h:1";
    String log = "\0\4raft\1" + "\377".repeat(Long.BYTES);
    String requestsAndLimits = "\15\0"; // 1.4.0 uses gRPC with a node that counts fewer requests
    String health = "\0".repeat(7) + "\1" + "\0".repeat(16) + "\377".repeat(Long.BYTES);
    String afterClockOf140 = log + requestsAndLimits + health;
    String afterClock = afterClockOf140 + "\177" + "\377".repeat(7); // no known disk capacity
    var bytes = new ByteArrayOutputStream();

    presence.write(new DataOutputStream(bytes));

    assertThat(bytes.toString(ISO_8859_1)).startsWith(recorded).endsWith(afterClock);
    for (String rest : List.of(afterClockOf140, afterClock, afterClock + "a later field")) {
      byte[] sent = (recorded + "\0".repeat(Long.BYTES) + rest).getBytes(ISO_8859_1);
      assertThat(Presence.read(new DataInputStream(new ByteArrayInputStream(sent))))
          .usingRecursiveComparison()
          .ignoringFields("clockAheadMillis")
          .isEqualTo(presence);
    }
  }

  @Test
  void only_a_node_with_a_compatible_format_can_send_entries() throws Exception {
    sendEntry(new ClusterFormats(99, 1, 99), 1);
    assertThat(isClosed(clients.getFirst(), 60_000)).isTrue();
    sendEntry(new ClusterFormats(ClusterFormats.OWN.written(), 1, 99), 2);

    assertThat(entries.poll(60, TimeUnit.SECONDS)).containsExactly(2);
  }

  @Test
  void only_the_previous_release_can_send_entries_in_an_old_format() throws Exception {
    sendEntry(new ClusterFormats(2, 1, 7), 1);
    assertThat(isClosed(clients.getFirst(), 60_000)).isTrue();
    sendEntry(new ClusterFormats(2, 1, 8), 2);

    assertThat(entries.poll(60, TimeUnit.SECONDS)).containsExactly(2);
  }

  @Test
  void a_peer_before_the_previous_release_is_refused_with_advice() throws IOException {
    try (var n2 = listenAsN2()) {
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(
              () -> {
                clients.add(n2.accept());
                var response = new ByteArrayOutputStream();
                new ClusterFormats(2, 1, 6).write(new DataOutputStream(response));
                response.writeTo(clients.getLast().getOutputStream());
                assertThat(node.incompatible().get("n2"))
                    .contains("older than 1.4.0", "stop all nodes");
              });

      assertThat(node.present()).isEmpty();
    }
  }

  private void sendEntry(ClusterFormats formats, int content) throws IOException {
    var out = new DataOutputStream(new BufferedOutputStream(connect(formats)));
    out.writeUTF("n2");
    out.writeUTF("");
    out.writeByte(ENTRY);
    out.writeUTF("n1");
    out.writeInt(1);
    out.writeByte(content);
    out.flush();
  }
}
