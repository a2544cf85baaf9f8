package io.relais.broker.listener;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.RawUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.relais.broker.settings.Transport;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.channels.spi.SelectorProvider;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Chooses between epoll and NIO for the event loops, and creates channels of the matching kind.
public final class Sockets {
  // Values of Linux socket constants.
  private static final int SOL_SOCKET = 1;
  private static final int SO_BINDTODEVICE = 25;
  private static final int SO_MEMINFO = 55;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_V6ONLY = 26;

  private Sockets() {}

  /// Returns the I/O handler factory for event loops: epoll on Linux, and NIO elsewhere.
  public static IoHandlerFactory ioHandlers() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  /// Adds [DirectReads] if the handlers use epoll. For the event loops that serve clients.
  public static IoHandlerFactory withDirectReads(IoHandlerFactory handlers) {
    return executor -> {
      IoHandler handler = handlers.newHandler(executor);
      return handler instanceof EpollIoHandler ? new DirectReads(handler) : handler;
    };
  }

  static ChannelFactory<ServerChannel> serverChannels(
      EventLoopGroup acceptor, Transport transport, Reach reach) {
    if (transport == Transport.UNIX) {
      return isEpoll(acceptor)
          ? EpollServerDomainSocketChannel::new
          : NioServerDomainSocketChannel::new;
    }
    return isEpoll(acceptor) ? () -> epoll(reach) : () -> nio(reach);
  }

  /// Sets the socket options directly on the channel. If they were bootstrap options, Netty would
  /// only log a failure and then listen on all interfaces.
  private static ServerChannel epoll(Reach reach) {
    var channel = new EpollServerSocketChannel(reach.family());
    try {
      if (reach.family() == SocketProtocolFamily.INET6) {
        channel
            .config()
            .setOption(new IntegerUnixChannelOption("IPV6_V6ONLY", IPPROTO_IPV6, IPV6_V6ONLY), 1);
      }
      if (reach.device() != null) {
        byte[] name = reach.device().getBytes(StandardCharsets.US_ASCII);
        channel
            .config()
            .setOption(
                new RawUnixChannelOption(
                    "SO_BINDTODEVICE", SOL_SOCKET, SO_BINDTODEVICE, name.length),
                ByteBuffer.wrap(name));
      }
      return channel;
    } catch (ChannelException e) {
      channel.unsafe().closeForcibly();
      throw new ChannelException(
          reach.device() == null
              ? "this machine has no IPv6"
              : "there is no network interface "
                  + reach.device()
                  + ", or this user may not bind to it",
          e);
    }
  }

  private static ServerChannel nio(Reach reach) {
    if (reach.device() != null || reach.family() == SocketProtocolFamily.INET6) {
      throw new ChannelException("bind-interface and socket-domain: ipv6 work only on Linux");
    }
    return new NioServerSocketChannel(SelectorProvider.provider(), reach.family());
  }

  /// Returns the time since the peer last accepted any of the data that is waiting for it. This
  /// uses the kernel's TCP state, which shows a stalled peer long before the broker's own buffers
  /// fill up.
  ///
  /// @return `Long.MAX_VALUE` if this channel cannot tell
  public static long stalledMillis(Channel channel) {
    if (!(channel instanceof EpollSocketChannel tcp) || !tcp.isActive()) {
      return Long.MAX_VALUE;
    }
    // Use the longer of the two times. For a dead peer, the time since data was last sent stays
    // short because TCP retransmits. For a peer that is not reading, the time since its last ACK
    // stays short because it acknowledges window probes.
    EpollTcpInfo state = tcp.tcpInfo();
    return Math.max(state.lastDataSent(), state.lastAckRecv());
  }

  /// Whether the peer has no room for more bytes or is not responding. Returns false if this
  /// channel cannot tell.
  public static boolean hasUntaken(Channel channel) {
    if (!(channel instanceof EpollSocketChannel tcp) || !tcp.isActive()) {
      return false;
    }
    return tcp.tcpInfo().backoff() > 0;
  }

  /// Estimates how many bytes the socket would accept without blocking. Returns 0 if this channel
  /// cannot tell.
  public static int sendRoomBytes(Channel channel) {
    if (!(channel instanceof UnixChannel) || !channel.isActive()) {
      return 0;
    }
    IntBuffer info;
    try {
      info =
          channel
              .config()
              .getOption(new RawUnixChannelOption("SO_MEMINFO", SOL_SOCKET, SO_MEMINFO, 24))
              .order(ByteOrder.nativeOrder())
              .asIntBuffer();
    } catch (ChannelException notSupported) {
      return 0; // SO_MEMINFO is unavailable before Linux 4.12, and in some sandboxes
    }
    int limit = info.get(3); // SK_MEMINFO_SNDBUF
    // the send buffer's used bytes: SK_MEMINFO_WMEM_ALLOC for Unix sockets, SK_MEMINFO_WMEM_QUEUED
    // for TCP
    int used = Math.max(info.get(2), info.get(5));
    // allow 1/8 for the kernel's overhead, which also counts against the send buffer
    return Math.max(0, limit - used) / 8 * 7;
  }

  static SocketAddress unixAddress(EventLoopGroup acceptor, String path) {
    return isEpoll(acceptor) ? new DomainSocketAddress(path) : UnixDomainSocketAddress.of(path);
  }

  private static boolean isEpoll(EventLoopGroup group) {
    return group instanceof IoEventLoopGroup io && io.isIoType(EpollIoHandler.class);
  }

  /// Loads the parts of Netty that take longest to load, so that another thread can do this before
  /// the node starts.
  public static void preload() {
    var unused =
        List.of(
            NioIoHandler.newFactory(),
            PooledByteBufAllocator.DEFAULT,
            DefaultChannelId.newInstance(),
            NetUtil.LOCALHOST4,
            GlobalEventExecutor.INSTANCE,
            Unpooled.EMPTY_BUFFER);
  }
}
