package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.relais.broker.listener.Trial.Options;
import io.relais.broker.settings.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DescriptorGapTest {
  private static final int CONNECTIONS = 256;

  @Test
  void a_listener_leaves_a_gap_after_63_connections() throws IOException {
    assumeTrue(Epoll.isAvailable());
    List<SocketChannel> clients = new ArrayList<>();
    try (Trial trial = new Trial(Options.of(Transport.TCP))) {
      // Open the clients' sockets first, so that the listener's file descriptors are consecutive.
      while (clients.size() < CONNECTIONS) {
        clients.add(SocketChannel.open());
      }
      Set<Integer> before = sockets();

      for (SocketChannel client : clients) {
        client.connect(trial.listener().address());
        client.write(ByteBuffer.allocate(1));
        assertThat(client.read(ByteBuffer.allocate(1))).isOne();
      }

      Set<Integer> accepted = sockets();
      accepted.removeAll(before);
      assertThat(accepted)
          .filteredOn(descriptor -> descriptor % 64 == 63)
          .isNotEmpty()
          .noneMatch(descriptor -> accepted.contains(descriptor + 1));
    } finally {
      for (SocketChannel client : clients) {
        client.close();
      }
    }
  }

  private static Set<Integer> sockets() throws IOException {
    Set<Integer> sockets = new TreeSet<>();
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        if (Files.isSymbolicLink(descriptor)
            && Files.readSymbolicLink(descriptor).toString().startsWith("socket:")) {
          sockets.add(Integer.valueOf(descriptor.getFileName().toString()));
        }
      }
    }
    return sockets;
  }
}
