package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.util.AttributeKey;
import io.relais.broker.access.HeldMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/// A real listener without sockets, whose handshakes read their input from a fuzz target.
///
/// Owner: one thread.
final class FuzzListener {
  private static final AttributeKey<StringBuilder> MQTT = AttributeKey.valueOf("fuzz-mqtt");

  private final Listener listener;

  /// The result of a connection attempt.
  ///
  /// @param client the client's address and whether its connection is secure, or an empty string if
  ///   MQTT has not begun
  /// @param mqtt the bytes that reached the connection's handler
  /// @param answer the bytes that were sent to the client
  record Outcome(String client, String mqtt, String answer) {}

  FuzzListener(Trial.Options options) throws IOException {
    var group = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    try {
      listener =
          new Listener(
              options.settings(),
              UnboundServerChannel::new,
              group,
              group,
              _ -> new Receiver(),
              _ -> new HeldMemory(Trial.HANDSHAKE_BYTES_MAX, () -> 0),
              new ListenerCounters(),
              new RefusalLog(false),
              () -> false);
      // the test runs the handshakes itself, without the listener's thread
      listener.stopAccepting();
    } finally {
      group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  /// Connects from 127.0.0.1, sends the pieces, and closes the connection.
  ///
  /// @throws AssertionError if a handler has failed, or a buffer was not released
  Outcome connect(List<byte[]> pieces) {
    // A handshake turns every exception into a refusal, so only its log distinguishes a bug from a
    // normal refusal.
    var log = (Logger) LoggerFactory.getLogger(Handshake.class);
    var lines = new ListAppender<ILoggingEvent>();
    Level level = log.getLevel();
    lines.start();
    log.addAppender(lines);
    log.setAdditive(false);
    log.setLevel(Level.DEBUG);
    try {
      Outcome outcome = send(pieces);
      for (ILoggingEvent event : lines.list) {
        if (event.getMessage().equals(Handshake.FAILED)) {
          throw new AssertionError(event.getFormattedMessage());
        }
      }
      return outcome;
    } finally {
      log.setLevel(level);
      log.setAdditive(true);
      log.detachAppender(lines);
    }
  }

  private Outcome send(List<byte[]> pieces) {
    var buffers = new UnpooledByteBufAllocator(false, true);
    var channel = new FromLoopback();
    var mqtt = new StringBuilder();
    channel.config().setAllocator(buffers);
    channel.attr(MQTT).set(mqtt);
    new Handshake(listener, channel).begin();
    for (int i = 0; i < pieces.size() && channel.isOpen(); i++) {
      channel.writeInbound(buffers.heapBuffer(pieces.get(i).length).writeBytes(pieces.get(i)));
    }
    var answer = new StringBuilder();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      answer.append(part.toString(ISO_8859_1));
      part.release();
    }
    Peer peer = channel.attr(Peer.KEY).get();
    channel.finishAndReleaseAll();
    long leakedBytes = buffers.metric().usedHeapMemory() + buffers.metric().usedDirectMemory();
    if (leakedBytes != 0) {
      throw new AssertionError("Buffers of " + leakedBytes + " bytes were not released");
    }
    String client = peer == null ? "" : peer.address() + " " + peer.secure();
    return new Outcome(client, mqtt.toString(), answer.toString());
  }

  private static final class UnboundServerChannel extends LocalServerChannel {
    @Override
    protected void doBind(SocketAddress ignored) throws Exception {
      super.doBind(LocalAddress.ANY);
    }
  }

  private static final class FromLoopback extends EmbeddedChannel {
    @Override
    protected SocketAddress localAddress0() {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1883);
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000);
    }
  }

  private static final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
      ctx.channel().attr(MQTT).get().append(bytes.toString(ISO_8859_1));
    }
  }
}
