package io.relais.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkBusTest {
  /// Records the events of the links.
  private static final class RecordingReceiver implements Bus.Receiver {
    final BlockingQueue<String> notes = new LinkedBlockingQueue<>();

    @Override
    public void opened(String node) {
      notes.add("opened");
    }

    @Override
    public void received(String node, byte[] frame) {
      notes.add("received");
    }

    @Override
    public void closed(String node) {
      notes.add("closed");
    }

    String next() throws InterruptedException {
      return String.valueOf(notes.poll(10, TimeUnit.SECONDS));
    }
  }

  private static LinkBus dialing(ServerSocket server) {
    return new LinkBus(
        "a",
        new LinkBus.Dialer() {
          @Override
          public Link dial(String node) throws IOException {
            return new Link(new Socket(server.getInetAddress(), server.getLocalPort()), null, true);
          }

          @Override
          public byte[] ask(String node, byte[] request) throws IOException {
            throw new IOException("Nobody answers");
          }
        });
  }

  @Test
  void links_open_and_close_as_the_members_change() throws Exception {
    try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      LinkBus bus = dialing(server);
      var receiver = new RecordingReceiver();
      bus.start(receiver);
      Set<String> before = bus.nodes();

      bus.setNodes(Set.of("a", "b"));
      var other = new DataOutputStream(server.accept().getOutputStream());
      assertThat(receiver.next()).isEqualTo("opened");
      assertThat(before).isEmpty();
      assertThat(bus.nodes()).containsExactly("b");

      assertThat(bus.isGreetedBy("b")).isFalse();
      other.writeInt(0);
      other.writeInt(1);
      other.writeByte(1);
      assertThat(receiver.next()).isEqualTo("received");
      assertThat(bus.isGreetedBy("b")).isTrue();

      bus.setNodes(Set.of("a"));
      assertThat(receiver.next()).isEqualTo("closed");
      assertThat(bus.nodes()).isEmpty();
      assertThat(bus.send("b", new byte[1], false)).isFalse();
      bus.close();
    }
  }

  @Test
  void the_link_to_a_node_that_does_not_read_is_reopened_before_its_queue_grows_too_large()
      throws Exception {
    try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      LinkBus bus = dialing(server);
      bus.setNodes(Set.of("a", "b"));
      var receiver = new RecordingReceiver();
      bus.start(receiver);
      var other = new DataOutputStream(server.accept().getOutputStream());
      other.writeInt(1);
      other.writeByte(1);
      assertThat(receiver.next()).isEqualTo("opened");
      assertThat(receiver.next()).isEqualTo("received");
      byte[] frame = new byte[1 << 20];

      int sent = 0;
      while (sent < 1_000 && bus.send("b", frame, false)) {
        sent++;
      }

      assertThat(sent).isBetween(64, 999);
      assertThat(receiver.next()).isEqualTo("closed");
      assertThat(receiver.next()).isEqualTo("opened");
      bus.close();
    }
  }
}
