package io.relais.broker.listener;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.listener.Trial.Begun;
import io.relais.broker.listener.Trial.Options;
import io.relais.broker.settings.Transport;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListenerTest {
  @TempDir Path directory;

  @Test
  void on_plain_tcp_the_connection_handler_is_the_only_handler_and_knows_its_peer()
      throws IOException {
    try (Trial trial = new Trial(Options.of(Transport.TCP))) {
      try (Wire client = trial.connect()) {
        String echo = client.send("hello").readText(5);

        Begun started = trial.awaitConnection();
        assertThat(echo).isEqualTo("hello");
        assertThat(started.active()).isTrue();
        assertThat(started.hasDeadline()).isFalse();
        assertThat(started.pipeline())
            // this handler removes itself right after the connection has started
            .filteredOn(name -> !name.equals("HandshakeInitializer"))
            .containsExactly("Echo");
        assertThat(started.peer().address()).isEqualTo(client.socket().getLocalSocketAddress());
        assertThat(started.peer().secure()).isFalse();
        assertThat(trial.listener().connections()).isEqualTo(1);
      }
      await().atMost(10, SECONDS).until(() -> trial.listener().connections() == 0);
    }
  }

  @Test
  void the_nio_transport_works_like_epoll() throws IOException {
    try (Trial trial = new Trial(Options.of(Transport.TCP), NioIoHandler.newFactory());
        Wire client = trial.connect()) {
      assertThat(client.send("hello").readText(5)).isEqualTo("hello");
      assertThat(trial.awaitConnection().peer().address())
          .isEqualTo(client.socket().getLocalSocketAddress());
    }
  }

  @Test
  void above_maximum_connections_a_client_gets_a_clean_close_instead_of_a_reset()
      throws IOException {
    try (Trial trial =
            new Trial(Options.of(Transport.TCP).withLimits(1, 0, Duration.ofSeconds(9)));
        Wire first = trial.connect()) {
      first.send("a").read(1);

      try (Wire second = trial.connect()) {
        assertThat(second.send("a packet that nobody reads").readToEnd()).isEmpty();
      }

      assertThat(first.send("b").readText(1)).isEqualTo("b");
      assertThat(trial.counters().get(Refusal.LIMIT)).isEqualTo(1);
      assertThat(trial.counters().accepted()).isEqualTo(2);
      assertThat(trial.counters().refusedByName()).containsEntry("limit", 1L);
    }
  }

  @Test
  void a_freed_connection_slot_is_reused() throws IOException {
    try (Trial trial =
        new Trial(Options.of(Transport.TCP).withLimits(1, 0, Duration.ofSeconds(9)))) {
      try (Wire first = trial.connect()) {
        first.send("a").read(1);
      }
      await().atMost(10, SECONDS).until(() -> trial.listener().connections() == 0);

      try (Wire second = trial.connect()) {
        assertThat(second.send("b").readText(1)).isEqualTo("b");
      }
    }
  }

  @Test
  void above_the_connection_rate_clients_are_refused_until_time_has_passed() throws IOException {
    try (Trial trial =
        new Trial(Options.of(Transport.TCP).withLimits(1000, 2, Duration.ofSeconds(9)))) {
      int served = 0;
      for (int i = 0; i < 6; i++) {
        try (Wire client = trial.connect()) {
          served += client.send("a").readToken();
        }
      }

      long refused = trial.counters().get(Refusal.RATE);
      assertThat(refused).isPositive();
      assertThat(served + refused).isEqualTo(6);
      await()
          .atMost(10, SECONDS)
          .until(
              () -> {
                try (Wire client = trial.connect()) {
                  return client.send("a").readToken() == 1;
                }
              });
    }
  }

  @Test
  void after_stop_accepting_existing_connections_are_served_and_new_ones_refused()
      throws IOException {
    try (Trial trial = new Trial(Options.of(Transport.TCP));
        Wire client = trial.connect()) {
      client.send("a").read(1);
      int port = trial.port();

      trial.listener().stopAccepting();

      assertThat(client.send("b").readText(1)).isEqualTo("b");
      assertThatThrownBy(() -> Wire.to(port)).hasMessageContaining("refused");
    }
  }

  @Test
  void a_port_in_use_is_reported() throws IOException {
    try (ServerSocket taken = new ServerSocket(0)) {
      String bind = "127.0.0.1:" + taken.getLocalPort();

      assertThatThrownBy(() -> new Trial(Options.of(Transport.TCP).withBind(bind)))
          .isInstanceOf(IOException.class)
          .hasMessage(
              "listener trial: cannot bind " + bind + ": another process already listens there");
      assertThatThrownBy(
              () -> new Trial(Options.of(Transport.TCP).withBind(bind), NioIoHandler.newFactory()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("another process already listens there");
    }
  }

  @Test
  void a_port_in_use_is_recognized_in_any_language() throws IOException {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var options = Options.of(Transport.TCP).withBind("127.0.0.1:" + taken.getLocalPort());

      assertThatThrownBy(
              () ->
                  new Listener(
                      options.settings(),
                      FrenchChannel::new,
                      loops,
                      loops,
                      _ -> new ChannelInboundHandlerAdapter(),
                      _ -> new HeldMemory(1 << 20, System::nanoTime),
                      new ListenerCounters(),
                      new RefusalLog(false),
                      () -> false))
          .hasMessageEndingWith("another process already listens there");
    } finally {
      var _ = loops.shutdownGracefully(0, 5, SECONDS).awaitUninterruptibly();
    }
  }

  private static final class FrenchChannel extends NioServerSocketChannel {
    @Override
    protected void doBind(SocketAddress address) throws BindException {
      throw new BindException("Adresse déjà utilisée");
    }
  }

  @Test
  void a_bind_address_of_another_machine_is_reported() {
    assertThatThrownBy(() -> new Trial(Options.of(Transport.TCP).withBind("192.0.2.1:0")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("192.0.2.1:0: this machine does not have that address");
  }

  @Test
  void an_unknown_host_name_is_reported() {
    assertThatThrownBy(() -> new Trial(Options.of(Transport.TCP).withBind("nowhere.invalid:0")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nowhere.invalid:0: the host name is unknown");
  }

  @Test
  void a_unix_socket_is_accessible_to_user_and_group_and_is_removed_on_close() throws IOException {
    for (var io : java.util.List.of(Sockets.ioHandlers(), NioIoHandler.newFactory())) {
      Path path = directory.resolve("relais.sock");
      try (Trial trial = new Trial(Options.of(Transport.UNIX).withBind(path.toString()), io);
          SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
        ByteBuffer echo = ByteBuffer.allocate(5);
        client.write(StandardCharsets.US_ASCII.encode("hello"));
        while (echo.hasRemaining() && client.read(echo) >= 0) {}

        assertThat(echo.array()).isEqualTo(Trial.bytes("hello"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
            .isEqualTo("rw-rw----");
        assertThat(trial.awaitConnection().pipeline()).contains("Echo");
      }

      assertThat(path).doesNotExist();
    }
  }

  @Test
  void a_unix_socket_that_a_dead_process_left_is_replaced() throws IOException {
    Path path = directory.resolve("relais.sock");
    try (ServerSocketChannel dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      dead.bind(UnixDomainSocketAddress.of(path));
    }
    assertThat(path).exists();

    try (Trial _ = new Trial(Options.of(Transport.UNIX).withBind(path.toString()));
        SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      assertThat(client.isConnected()).isTrue();
    }
  }

  @Test
  void a_unix_socket_that_is_in_use_is_left_alone() throws IOException {
    Path path = directory.resolve("relais.sock");
    try (ServerSocketChannel living = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      living.bind(UnixDomainSocketAddress.of(path));

      assertThatThrownBy(() -> new Trial(Options.of(Transport.UNIX).withBind(path.toString())))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(path + ": another process is using the socket");

      assertThat(path).exists();
    }
  }

  @Test
  void a_regular_file_at_the_socket_path_is_left_alone() throws IOException {
    Path path = Files.writeString(directory.resolve("relais.sock"), "precious");

    assertThatThrownBy(() -> new Trial(Options.of(Transport.UNIX).withBind(path.toString())))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("a file with this name exists and is not a socket");

    assertThat(path).hasContent("precious");
  }

  @Test
  void a_missing_socket_directory_is_reported() {
    Path path = directory.resolve("none").resolve("relais.sock");

    assertThatThrownBy(() -> new Trial(Options.of(Transport.UNIX).withBind(path.toString())))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(path + ": the directory of the socket does not exist");
  }
}
