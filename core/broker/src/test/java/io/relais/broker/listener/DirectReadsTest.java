package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@Timeout(60)
class DirectReadsTest {
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, Sockets.withDirectReads(Sockets.ioHandlers()));
  private final Socket client = new Socket();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final CompletableFuture<byte[]> receivedAtEnd = new CompletableFuture<>();
  private volatile boolean isPaused;
  private volatile boolean fails;

  private final class Recorder extends SimpleChannelInboundHandler<ByteBuf>
      implements DirectReads.Reader {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf input) {
      received.writeBytes(ByteBufUtil.getBytes(input));
      events.add("channel");
    }

    @Override
    public boolean isReading() {
      return !isPaused;
    }

    @Override
    public void onInput(ByteBuf input) {
      if (fails) {
        throw new AssertionError("broken");
      }
      received.writeBytes(ByteBufUtil.getBytes(input));
    }

    @Override
    public void onInputComplete() {
      events.add("direct");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      events.add("caught " + cause.getMessage());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      receivedAtEnd.complete(received.toByteArray());
    }
  }

  @BeforeEach
  void connect() throws Exception {
    Channel server =
        new ServerBootstrap()
            .group(loop)
            .channel(EpollServerSocketChannel.class)
            .childHandler(new Recorder())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    client.connect(server.localAddress());
    assertThat(pathOfNextByte()).isEqualTo("channel");
  }

  @AfterEach
  void close() throws Exception {
    client.close();
    var _ = loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
  }

  private String pathOfNextByte() throws IOException, InterruptedException {
    client.getOutputStream().write(0);
    return events.take();
  }

  @Test
  void input_is_read_directly_except_during_a_pause() throws Exception {
    assertThat(pathOfNextByte()).isEqualTo("direct");
    isPaused = true;
    assertThat(pathOfNextByte()).isEqualTo("channel");
    isPaused = false;
    assertThat(pathOfNextByte()).isEqualTo("direct");
  }

  @Test
  void all_input_arrives_in_order_before_the_end_of_the_connection() throws Exception {
    byte[] bytes = new byte[5_000_000];
    new Random(1).nextBytes(bytes);
    received.reset();

    client.getOutputStream().write(bytes);
    client.close();

    assertThat(receivedAtEnd.get()).isEqualTo(bytes);
  }

  @Test
  void a_failure_goes_to_the_pipeline_and_does_not_end_the_loop() throws Exception {
    fails = true;
    assertThat(pathOfNextByte()).isEqualTo("caught broken");
    fails = false;
    assertThat(pathOfNextByte()).isEqualTo("direct");
  }
}
