package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.settings.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;

/// A test listener on a free loopback port. Its connections echo their input, and record their peer
/// and pipeline when they start.
final class Trial implements AutoCloseable {
  static final long HANDSHAKE_BYTES_MAX = 1 << 20;

  /// An immutable builder for listener settings. Each `with` method returns a modified copy.
  record Options(
      Transport transport,
      String bind,
      int maximumConnections,
      int connectionsPerSecond,
      Duration connectTimeout,
      boolean proxyProtocol,
      List<String> trustedProxies,
      List<String> allowedOrigins,
      @Nullable TlsSettings tls) {

    static Options of(Transport transport) {
      return new Options(
          transport,
          "127.0.0.1:0",
          1000,
          0,
          Duration.ofSeconds(30),
          false,
          List.of(),
          List.of(),
          null);
    }

    Options withBind(String to) {
      return new Options(
          transport,
          to,
          maximumConnections,
          connectionsPerSecond,
          connectTimeout,
          proxyProtocol,
          trustedProxies,
          allowedOrigins,
          tls);
    }

    Options withLimits(int connections, int perSecond, Duration timeout) {
      return new Options(
          transport,
          bind,
          connections,
          perSecond,
          timeout,
          proxyProtocol,
          trustedProxies,
          allowedOrigins,
          tls);
    }

    Options withProxies(boolean proxyHeader, String... trusted) {
      return new Options(
          transport,
          bind,
          maximumConnections,
          connectionsPerSecond,
          connectTimeout,
          proxyHeader,
          List.of(trusted),
          allowedOrigins,
          tls);
    }

    Options withOrigins(String... origins) {
      return new Options(
          transport,
          bind,
          maximumConnections,
          connectionsPerSecond,
          connectTimeout,
          proxyProtocol,
          trustedProxies,
          List.of(origins),
          tls);
    }

    Options withTls(TlsSettings settings) {
      return new Options(
          transport,
          bind,
          maximumConnections,
          connectionsPerSecond,
          connectTimeout,
          proxyProtocol,
          trustedProxies,
          allowedOrigins,
          settings);
    }

    ListenerSettings settings() {
      return settings(connectTimeout, ProxyTls.OPTIONAL);
    }

    ListenerSettings settings(Duration handshakeTimeout, ProxyTls proxyTls) {
      return new ListenerSettings(
          "trial",
          transport,
          bind,
          true,
          true,
          "/mqtt",
          maximumConnections,
          connectionsPerSecond,
          1 << 20,
          connectTimeout,
          proxyProtocol,
          trustedProxies,
          allowedOrigins,
          tls,
          false,
          Reach.ANY,
          handshakeTimeout,
          proxyTls,
          TlsRecords.BYTES_DEFAULT,
          false,
          null);
    }
  }

  /// The state of a connection when it started.
  record Begun(Peer peer, boolean active, List<String> pipeline, boolean hasDeadline) {}

  private final EventLoopGroup loops;
  private final ListenerCounters counters = new ListenerCounters();
  private final HeldMemory handshakeMemory = new HeldMemory(HANDSHAKE_BYTES_MAX, System::nanoTime);
  private final BlockingQueue<Begun> startedConnections = new LinkedBlockingQueue<>();
  private final Listener listener;

  Trial(Options options) throws IOException {
    this(options, Sockets.ioHandlers());
  }

  Trial(Options options, IoHandlerFactory io) throws IOException {
    this(options.settings(), io);
  }

  Trial(Options options, Duration handshakeTimeout, ProxyTls proxyTls) throws IOException {
    this(options.settings(handshakeTimeout, proxyTls), Sockets.ioHandlers());
  }

  private Trial(ListenerSettings settings, IoHandlerFactory io) throws IOException {
    loops = new MultiThreadIoEventLoopGroup(1, io);
    try {
      listener =
          Listener.bind(
              settings,
              loops,
              loops,
              _ -> new Echo(),
              _ -> handshakeMemory,
              counters,
              new RefusalLog(false));
    } catch (IOException e) {
      end(loops);
      throw e;
    }
  }

  private final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      List<String> pipeline =
          ctx.pipeline().toMap().values().stream()
              .map(handler -> handler.getClass().getSimpleName())
              .toList();
      startedConnections.add(
          new Begun(
              ctx.channel().attr(Peer.KEY).get(),
              ctx.channel().isActive(),
              pipeline,
              ctx.channel().hasAttr(Peer.CONNECT_DEADLINE_NANOS)));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      boolean frames = ctx.channel().attr(Peer.KEY).get().listener().transport().isWebSocket();
      var _ = ctx.writeAndFlush(frames ? packet((ByteBuf) message) : message);
    }

    /// Wraps the bytes in a PUBLISH packet, because WebSocket output must consist of whole packets.
    private static ByteBuf packet(ByteBuf bytes) {
      int left = bytes.readableBytes();
      ByteBuf header = Unpooled.buffer(5).writeByte(0x30);
      do {
        header.writeByte(left & 0x7F | (left > 0x7F ? 0x80 : 0));
        left >>= 7;
      } while (left > 0);
      return Unpooled.wrappedBuffer(header, bytes);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      var _ = ctx.close();
    }
  }

  Listener listener() {
    return listener;
  }

  ListenerCounters counters() {
    return counters;
  }

  int port() {
    return ((InetSocketAddress) listener.address()).getPort();
  }

  Wire connect() {
    return Wire.to(port());
  }

  interface Work {
    void run() throws IOException;
  }

  /// Blocks the loop while `work` runs, so that the loop receives all resulting events at once.
  void whileLoopIsBlocked(Work work) throws IOException {
    CountDownLatch done = new CountDownLatch(1);
    loops.execute(
        () -> {
          try {
            done.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    try {
      work.run();
    } finally {
      done.countDown();
    }
  }

  Begun awaitConnection() {
    try {
      Begun next = startedConnections.poll(10, TimeUnit.SECONDS);
      return next == null ? Assertions.fail("no connection began") : next;
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
  }

  boolean noneBegan() {
    return startedConnections.isEmpty();
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() {
    listener.close();
    end(loops);
  }

  private static void end(EventLoopGroup loops) {
    if (!loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(10_000)) {
      throw new UncheckedIOException(new IOException("the loops do not end"));
    }
  }
}
