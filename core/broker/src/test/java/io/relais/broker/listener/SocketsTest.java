package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SocketsTest {
  private static final int BUFFER_BYTES = 100_000;

  @Test
  void the_free_send_buffer_shrinks_when_the_peer_does_not_read() throws Exception {
    assumeTrue(Epoll.isAvailable());
    var loops = new MultiThreadIoEventLoopGroup(1, Sockets.ioHandlers());
    try (var server = new ServerSocket()) {
      server.setReceiveBufferSize(4096);
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Channel channel =
          new Bootstrap()
              .group(loops)
              .channel(EpollSocketChannel.class)
              .option(ChannelOption.SO_SNDBUF, BUFFER_BYTES) // Linux doubles this value
              .handler(new ChannelInboundHandlerAdapter())
              .connect(server.getLocalSocketAddress())
              .sync()
              .channel();
      assertThat(Sockets.sendRoomBytes(channel)).isBetween(BUFFER_BYTES, 2 * BUFFER_BYTES);

      var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[10 * BUFFER_BYTES]));

      assertThat(loops.submit(() -> Sockets.sendRoomBytes(channel)).get())
          .isLessThan(BUFFER_BYTES / 2);
    } finally {
      loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }
}
