package io.relais.broker.listener;

import static java.util.Objects.requireNonNull;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.NetUtil;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.access.Workers;
import io.relais.broker.settings.Transport;
import io.relais.runtime.Clock;
import io.relais.runtime.Ports;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts connections at an address and prepares them for MQTT.
///
/// After the PROXY header and the TLS and WebSocket handshakes, the connection handler is created
/// on the channel's loop and added as the last handler. From then on, that handler reads and writes
/// MQTT. It must start the connection in `handlerAdded`, when the channel is active and has a
/// [Peer#KEY]. It must not use `channelActive`, which is not called for all transports.
/// [Peer#CONNECT_DEADLINE_NANOS] holds the time at which the connect timeout expires.
///
/// [#stopAccepting] and [#close] do not close connections that have been passed to their connection
/// handler.
///
/// Owner: the thread that starts, reconfigures and stops the node, never an event loop.
public final class Listener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

  /// How many connections the system queues until they are accepted. The system may have a lower
  /// limit (`somaxconn`).
  static final int BACKLOG = 65_535;

  private static final int TLS_THREADS_MAX = 16;

  /// The high-water mark for unsent bytes. Above it, the channel is not writable until it drains to
  /// [#WRITE_LOW_BYTES].
  static final int WRITE_HIGH_BYTES = 64 * 1024;

  static final int WRITE_LOW_BYTES = 32 * 1024;

  // volatile, because the settings can change while connections are being accepted
  private volatile ListenerSettings settings;
  private volatile String node = "";
  private volatile BooleanSupplier admitsAnyOrigin = () -> false;
  private volatile Runnable onCredentialsChanged = () -> {};
  private final ListenerCounters counters;
  private final RefusalLog refusals;
  private final Function<Channel, ChannelHandler> connectionHandler;
  private final Function<EventLoop, HeldMemory> strangers;
  private final AddressRanges trustedProxies;
  private final OriginRule origins;
  private final @Nullable TlsContexts tls;
  private final PskEngine.@Nullable Server preSharedKeys;
  private final Map<EventLoop, TlsQueue> tlsQueues = new ConcurrentHashMap<>();
  private final Workers tlsThreads;
  private final @Nullable UnixPath unixPath;
  private final ConnectionAcceptor connectionAcceptor;
  private final ServerBootstrap bootstrap;
  private Channel channel; // this field and the next two are guarded by the lock
  private @Nullable Channel onIpv6Loopback;
  private boolean hasStopped;
  private final SocketAddress address;

  /// @param strangers returns each loop's memory budget for clients that have not logged in
  /// @throws IOException with a message that names the listener, its address or file, and the
  ///   problem
  public static Listener bind(
      ListenerSettings settings,
      EventLoopGroup acceptor,
      EventLoopGroup loops,
      Function<Channel, ChannelHandler> connectionHandler,
      Function<EventLoop, HeldMemory> strangers,
      ListenerCounters counters,
      RefusalLog refusals)
      throws IOException {
    return bind(
        settings, acceptor, loops, connectionHandler, strangers, counters, refusals, () -> false);
  }

  /// Opens a listener that can suspend accepting connections.
  ///
  /// @param isHeld returns true while accepting is suspended. Call [#onHoldChanged] whenever its
  ///   result changes
  public static Listener bind(
      ListenerSettings settings,
      EventLoopGroup acceptor,
      EventLoopGroup loops,
      Function<Channel, ChannelHandler> connectionHandler,
      Function<EventLoop, HeldMemory> strangers,
      ListenerCounters counters,
      RefusalLog refusals,
      BooleanSupplier isHeld)
      throws IOException {
    return new Listener(
        settings,
        Sockets.serverChannels(acceptor, settings.transport(), settings.reach()),
        acceptor,
        loops,
        connectionHandler,
        strangers,
        counters,
        refusals,
        isHeld);
  }

  /// Checks the files of a listener without opening it.
  ///
  /// @throws IOException with a message that names the listener, the file and the problem
  public static void verify(ListenerSettings settings) throws IOException {
    verify(settings, LOG::debug);
  }

  /// @param warnings receives messages about problems that do not prevent the listener from opening
  public static void verify(ListenerSettings settings, Consumer<String> warnings)
      throws IOException {
    var unused = identity(settings);
    var unusedKeys = preSharedKeys(settings, warnings);
  }

  private static PskEngine.@Nullable Server preSharedKeys(
      ListenerSettings settings, Consumer<String> warnings) throws IOException {
    PskSettings psk = settings.psk();
    try {
      return psk == null ? null : psk.engine().open(psk, warnings);
    } catch (IOException e) {
      throw new IOException("listener " + settings.name() + ": " + e.getMessage(), e);
    }
  }

  private static @Nullable TlsContexts identity(ListenerSettings settings) throws IOException {
    try {
      TlsSettings tls = settings.tls();
      if (tls != null && tls.context() != null) {
        return ProvidedTlsContext.of(tls.context(), tls);
      }
      return tls == null ? null : new TlsIdentity(settings.name(), tls);
    } catch (IOException e) {
      throw new IOException("listener " + settings.name() + ": " + e.getMessage(), e);
    }
  }

  Listener(
      ListenerSettings settings,
      ChannelFactory<ServerChannel> serverChannels,
      EventLoopGroup acceptor,
      EventLoopGroup loops,
      Function<Channel, ChannelHandler> connectionHandler,
      Function<EventLoop, HeldMemory> strangers,
      ListenerCounters counters,
      RefusalLog refusals,
      BooleanSupplier isHeld)
      throws IOException {
    this.settings = settings;
    this.counters = counters;
    this.refusals = refusals;
    this.connectionHandler = connectionHandler;
    this.strangers = strangers;
    this.trustedProxies = AddressRanges.parse(settings.trustedProxies());
    this.origins = OriginRule.of(settings.allowedOrigins());
    this.connectionAcceptor = new ConnectionAcceptor(settings, counters, Clock.SYSTEM, isHeld);
    boolean unix = settings.transport() == Transport.UNIX;
    this.unixPath = unix ? new UnixPath(Path.of(settings.bind())) : null;
    this.tls = identity(settings);
    this.preSharedKeys = preSharedKeys(settings, LOG::warn);
    if (tls != null) {
      tls.addBoringSsl();
    }
    this.tlsThreads =
        new Workers(
            "relais-tls-",
            Math.clamp(Runtime.getRuntime().availableProcessors() - 1, 1, TLS_THREADS_MAX));
    bootstrap = bootstrap(acceptor, loops, serverChannels, new HandshakeInitializer(null));
    this.channel = bound(bootstrap, acceptor);
    this.address = channel.localAddress();
    this.onIpv6Loopback = boundOnIpv6Loopback(bootstrap);
    if (unixPath != null) {
      try {
        unixPath.restrict();
      } catch (IOException e) {
        stopAccepting();
        throw cannotBind((String) null, e);
      }
    }
    if (tls != null) {
      tls.watch(() -> onCredentialsChanged.run());
    }
    if (preSharedKeys != null) {
      preSharedKeys.watch(() -> onCredentialsChanged.run());
    }
    LOG.debug("listener {}: {} on {}", settings.name(), settings.transport(), address);
  }

  private ServerBootstrap bootstrap(
      EventLoopGroup acceptor,
      EventLoopGroup loops,
      ChannelFactory<ServerChannel> serverChannels,
      HandshakeInitializer initializer) {
    ServerBootstrap server =
        new ServerBootstrap()
            .group(acceptor, loops)
            .channelFactory(serverChannels)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .handler(connectionAcceptor)
            .childHandler(initializer)
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(WRITE_LOW_BYTES, WRITE_HIGH_BYTES));
    return settings.transport() == Transport.UNIX
        ? server
        : server
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true);
  }

  private Channel bound(ServerBootstrap bootstrap, EventLoopGroup acceptor) throws IOException {
    SocketAddress where;
    try {
      if (unixPath != null) {
        unixPath.clear();
        where = Sockets.unixAddress(acceptor, settings.bind());
      } else {
        where = BindAddress.parse(settings.bind()).resolve();
      }
    } catch (IOException e) {
      throw cannotBind(e instanceof UnknownHostException ? "the host name is unknown" : null, e);
    }
    ChannelFuture bind = bootstrap.bind(where).awaitUninterruptibly();
    Throwable failure = bind.cause();
    if (failure != null) {
      throw cannotBind(where, failure);
    }
    return bind.channel();
  }

  /// Also binds `::1` if the listener is bound to `127.0.0.1`, because many clients resolve
  /// `localhost` to `::1`. It is not an error if the machine lacks this address.
  private @Nullable Channel boundOnIpv6Loopback(ServerBootstrap bootstrap) {
    if (settings.reach().family() != null
        || !(address instanceof InetSocketAddress at)
        || !NetUtil.LOCALHOST4.equals(at.getAddress())) {
      return null;
    }
    ChannelFuture bind = bootstrap.bind(NetUtil.LOCALHOST6, at.getPort()).awaitUninterruptibly();
    if (!bind.isSuccess()) {
      LOG.debug(
          "listener {}: not listening on ::1: {}", settings.name(), String.valueOf(bind.cause()));
      return null;
    }
    return bind.channel();
  }

  /// Finds the reason by testing the address, because the system's message can be in any language.
  private IOException cannotBind(SocketAddress where, Throwable cause) {
    if (cause instanceof ChannelException) { // the socket could not be created
      return cannotBind((String) null, cause);
    }
    if (!(where instanceof InetSocketAddress port)) {
      return cannotBind(requireNonNull(unixPath).obstacle(), cause);
    }
    if (!Ports.isLocal(port.getAddress())) {
      return cannotBind("this machine does not have that address", cause);
    }
    // If the port can be bound now, it has become free since binding failed.
    if (Ports.isInUse(port) || (port.getPort() != 0 && Ports.canBind(port))) {
      return inUse(cause);
    }
    return cannotBind(
        Ports.isPrivileged(port)
            ? "permission denied; ports below 1024 need root or CAP_NET_BIND_SERVICE"
            : null,
        cause);
  }

  /// Wraps the failure in a `BindException`, which callers recognize. Epoll throws its own
  /// exception types.
  private IOException inUse(Throwable cause) {
    var failure = new BindException(bindMessage("another process already listens there"));
    failure.initCause(cause);
    return failure;
  }

  /// @param reason null to quote the cause
  private IOException cannotBind(@Nullable String reason, Throwable cause) {
    return new IOException(
        bindMessage(reason == null ? String.valueOf(cause.getMessage()) : reason), cause);
  }

  private String bindMessage(String reason) {
    return "listener " + settings.name() + ": cannot bind " + settings.bind() + ": " + reason;
  }

  /// Connects a socket to this WebSocket listener, so that the caller can relay a browser that
  /// cannot reach the listener's port. The caller then sends the browser's HTTP request through the
  /// socket, without TLS. This method blocks, so it may be called from any thread except an event
  /// loop.
  ///
  /// @param socket a socket that is not bound yet
  /// @throws IOException with the reason, if the listener is closed or busy
  public void connectRelay(Socket socket, RelayedClient client)
      throws IOException, InterruptedException {
    synchronized (this) {
      if (!channel.isOpen()) {
        throw new IOException("The listener " + settings.name() + " accepts no connections now");
      }
    }
    socket.bind(new InetSocketAddress(NetUtil.LOCALHOST4, 0));
    var relay = new Relay(socket.getLocalSocketAddress(), client, new CountDownLatch(1));
    EventLoopGroup acceptor = bootstrap.config().group();
    ChannelFuture port =
        bootstrap(
                acceptor,
                bootstrap.config().childGroup(),
                Sockets.serverChannels(acceptor, settings.transport(), Reach.ANY),
                new HandshakeInitializer(relay))
            .bind(NetUtil.LOCALHOST4, 0);
    try {
      if (!port.await().isSuccess()) {
        throw new IOException("No loopback port can be opened", port.cause());
      }
      socket.connect(port.channel().localAddress());
      if (!relay.accepted.await(settings.connectTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException("The listener " + settings.name() + " is busy");
      }
    } finally {
      var unused = port.channel().close();
    }
  }

  /// A connection that [#connectRelay] is setting up through a temporary loopback port. That port
  /// accepts only the connection that comes from the address `socket`.
  private record Relay(SocketAddress socket, RelayedClient client, CountDownLatch accepted) {}

  /// Starts the handshake of accepted connections.
  private final class HandshakeInitializer extends ChannelInitializer<Channel> {
    private final @Nullable Relay relay;

    HandshakeInitializer(@Nullable Relay relay) {
      this.relay = relay;
    }

    @Override
    protected void initChannel(Channel accepted) {
      if (relay != null) {
        if (!relay.socket.equals(accepted.remoteAddress())) {
          var unused = accepted.close();
          return;
        }
        relay.accepted.countDown();
      }
      if (accepted.hasAttr(ConnectionAcceptor.REFUSED)) {
        refusals.onHandshake(
            accepted.remoteAddress(),
            settings,
            accepted.attr(ConnectionAcceptor.REFUSED).get() == Refusal.RATE
                ? Cause.TOO_FAST
                : Cause.FULL);
        accepted.pipeline().addLast(new LingeringClose());
        return;
      }
      SocketAddress remote = accepted.remoteAddress();
      // NIO may no longer know the address if the peer disconnected immediately
      if (remote == null) {
        counters.count(Refusal.ABANDONED);
        var unused = accepted.close();
      } else if (relay != null) {
        new Handshake(Listener.this, accepted).beginRelayed(relay.client);
      } else if (settings.proxyProtocol()
          || settings.transport().isSecure()
          || settings.transport().isWebSocket()) {
        new Handshake(Listener.this, accepted).begin();
      } else {
        accepted.attr(Peer.KEY).set(new Peer(remote, remote, null, settings, false));
        accepted.pipeline().addLast(connectionHandler(accepted));
      }
    }
  }

  public ListenerSettings settings() {
    return settings;
  }

  /// Changes settings that need no new socket. Existing connections keep the old settings.
  ///
  /// @param newSettings settings for which [ListenerSettings#needsNoOtherSocket] is true
  public void change(ListenerSettings newSettings) {
    if (!newSettings.needsNoOtherSocket(settings)) {
      throw new IllegalArgumentException(
          "Listener " + newSettings.name() + " would need another socket");
    }
    settings = newSettings;
    connectionAcceptor.change(newSettings);
  }

  /// Sets the node ID with which a web page can check that it has reached this node, see
  /// [WebSocketUpgrade].
  public void identifyAs(String nodeId) {
    node = nodeId;
  }

  /// Sets the callback that runs, on any thread, when the [TlsCredential] of a connected client may
  /// have been revoked.
  public void onCredentialsChanged(Runnable callback) {
    onCredentialsChanged = callback;
  }

  String node() {
    return node;
  }

  /// The address, with the actual port if port 0 was configured.
  public SocketAddress address() {
    return address;
  }

  /// The number of open connections, including handshakes.
  public int connections() {
    return connectionAcceptor.open();
  }

  ListenerCounters counters() {
    return counters;
  }

  RefusalLog refusals() {
    return refusals;
  }

  HeldMemory strangers(EventLoop loop) {
    return strangers.apply(loop);
  }

  AddressRanges trustedProxies() {
    return trustedProxies;
  }

  /// Sets whether a page of another origin may try to log in, unless origins are configured.
  public void admitAnyOriginIf(BooleanSupplier condition) {
    admitsAnyOrigin = condition;
  }

  boolean admitsAnyOriginWithPassword() {
    return !origins.isConfigured() && admitsAnyOrigin.getAsBoolean();
  }

  OriginRule origins() {
    return origins;
  }

  /// Returns the certificate chain that new clients see, or an empty list without TLS. May be
  /// called from any thread.
  public List<X509Certificate> chain() {
    return tls == null ? List.of() : tls.chain();
  }

  @Nullable TlsContexts tls() {
    return tls;
  }

  PskEngine.@Nullable Server preSharedKeys() {
    return preSharedKeys;
  }

  TlsQueue tlsQueue(EventLoop loop) {
    return tlsQueues.computeIfAbsent(
        loop,
        unused ->
            new TlsQueue(loop, this::computeTls, strangers(loop), connectionAcceptor::addWaiting));
  }

  private void computeTls(Runnable work) {
    if (!tlsThreads.execute("", work)) {
      // the TLS threads have stopped because the listener has closed, so use this thread
      work.run();
    }
  }

  ChannelHandler connectionHandler(Channel accepted) {
    return connectionHandler.apply(accepted);
  }

  public void onHoldChanged() {
    connectionAcceptor.reconsider();
  }

  /// Temporarily closes the TCP listening socket, or reopens it. This method blocks, so it may be
  /// called from any thread except an event loop.
  public synchronized void setAccepting(boolean accepts) throws IOException {
    if (hasStopped || accepts == channel.isOpen()) {
      return;
    }
    if (!accepts) {
      closeSockets();
      LOG.info("listener {}: refusing connections, because the node is not ready", settings.name());
      return;
    }
    ChannelFuture bind = bootstrap.bind(address).awaitUninterruptibly();
    if (!bind.isSuccess()) {
      throw cannotBind(address, bind.cause());
    }
    channel = bind.channel();
    onIpv6Loopback = boundOnIpv6Loopback(bootstrap);
    LOG.info("listener {}: accepting connections again", settings.name());
  }

  /// Closes the listening socket. When this returns, nobody can connect.
  public synchronized void stopAccepting() {
    hasStopped = true;
    closeSockets();
  }

  private void closeSockets() {
    var unused = channel.close().awaitUninterruptibly();
    if (onIpv6Loopback != null) {
      var unused2 = onIpv6Loopback.close().awaitUninterruptibly();
    }
    if (unixPath != null) {
      unixPath.remove();
    }
  }

  /// Stops accepting connections, and stops watching for new certificates. Handshakes in progress
  /// continue.
  @Override
  public void close() {
    stopAccepting();
    tlsThreads.close();
    if (tls != null) {
      tls.close();
    }
    if (preSharedKeys != null) {
      preSharedKeys.close();
    }
  }
}
