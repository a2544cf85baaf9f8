package io.relais.broker;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.relais.broker.access.Authentication;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.DocumentChanges;
import io.relais.broker.client.ClientMemory;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.connection.ClientShedding;
import io.relais.broker.connection.Connection;
import io.relais.broker.connection.LoopConnections;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.connection.OpenListener;
import io.relais.broker.count.Drops;
import io.relais.broker.events.ClientEvents;
import io.relais.broker.events.ClientObserver;
import io.relais.broker.events.ConnectionLog;
import io.relais.broker.events.ConnectionReports;
import io.relais.broker.events.SystemTopics;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.listener.Cause;
import io.relais.broker.listener.Listener;
import io.relais.broker.listener.ListenerCounters;
import io.relais.broker.listener.ListenerSettings;
import io.relais.broker.listener.RefusalLog;
import io.relais.broker.listener.Sockets;
import io.relais.broker.loop.HugePackets;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.NodeBudgets;
import io.relais.broker.loop.NodeCounters;
import io.relais.broker.outbound.Dispatchers;
import io.relais.broker.rate.Flapping;
import io.relais.broker.rate.Rates;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Router;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.ConfiguredQueues;
import io.relais.broker.session.LiveRules;
import io.relais.broker.session.LocalClients;
import io.relais.broker.session.Services;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.settings.LiveTopicOptions;
import io.relais.broker.settings.NodeSettings;
import io.relais.broker.trace.Watches;
import io.relais.cluster.Store;
import io.relais.protocol.ReasonCode;
import io.relais.storage.StateSizes;
import io.relais.storage.StoreLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running broker. It creates the loops and the listeners, and connects them with the store.
///
/// Owner: the caller, who must close it.
public final class Broker implements AutoCloseable {
  /// The prefix of the client IDs of this node's bridges. Other clients cannot use these IDs.
  public static final String BRIDGE_PREFIX = ConnectionControl.BRIDGE_PREFIX;

  private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

  private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

  private final EventLoopGroup acceptor;
  private final EventLoopGroup group;
  private final Store store;
  private final List<LoopParts> parts;
  private final RefusalLog refusals;
  private final List<OpenListener> listeners = new CopyOnWriteArrayList<>();
  private final ListenerCounters listenerCounters = new ListenerCounters();
  private final AtomicInteger connectionCount = new AtomicInteger();
  // Each connection reads this field once, so changed settings apply only to new connections.
  private volatile Services services;
  private volatile boolean holdsClients;
  private final SystemTopics system;
  private final Administration administration;
  private final Map<EventLoop, LoopParts> byEventLoop = new HashMap<>();

  /// Starts everything except the listeners.
  ///
  /// @param store a store that has not been started yet. The broker closes it
  /// @param limits the limits of the store
  public Broker(
      NodeSettings node,
      BrokerSettings settings,
      Store store,
      StoreLimits limits,
      Authentication authentication,
      Policy policy,
      String version) {
    this.store = store;
    IoHandlerFactory io = node.usesEpoll() ? Sockets.ioHandlers() : NioIoHandler.newFactory();
    acceptor = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("relais-accept"), io);
    group =
        new MultiThreadIoEventLoopGroup(
            node.loops(),
            new DefaultThreadFactory("relais-loop"),
            node.usesEpoll() ? Sockets.withDirectReads(io) : io);
    var sessionRegistry = new SessionRegistry(store);
    var drops = new Drops();
    var rules = new LiveRules(policy);
    var tree = new SubscriptionTree(node.loops(), node.sharedPolicy());
    var router = new Router(tree, store.durable(), node.loops(), node.ackRules());
    var budgets = new NodeBudgets(node.memoryBytes(), store.isShared());
    List<LoopParts> createdParts = new ArrayList<>();
    for (EventExecutor executor : group) {
      var thread = (EventLoop) executor;
      var loop =
          new Loop(
              createdParts.size(),
              store.node(),
              thread,
              store.lane(thread),
              budgets,
              store::logTimeMillis,
              drops,
              tree::meterDrop,
              rules::tenancy);
      createdParts.add(LoopParts.of(loop, node, router, sessionRegistry, connectionCount));
      byEventLoop.put(thread, createdParts.getLast());
    }
    parts = List.copyOf(createdParts);
    List<Loop> loops = parts.stream().map(LoopParts::loop).toList();
    List<Distributor> distributors = parts.stream().map(LoopParts::distributor).toList();

    var dispatchers = new Dispatchers(loops, tree, store.isShared());
    var rates =
        new Rates(node.rates(), node.loops(), settings.limits().connections(), store.isShared());
    var local = new LocalClients(loops.getFirst(), sessionRegistry, store);
    var remote = new RemoteNodes(store, tree, dispatchers, distributors, local, rates);
    var documents = new DocumentChanges();
    var effects =
        new NodeEffects(
            parts,
            tree,
            remote,
            sessionRegistry,
            dispatchers,
            documents,
            drops,
            store::logTimeMillis);
    var counters = new NodeCounters(loops, effects.counters());
    system =
        new SystemTopics(
            store,
            sessionRegistry::size,
            sessionRegistry::persistent,
            distributors.getFirst(),
            counters,
            (int) settings.mqtt().sysInterval().toSeconds(),
            version);
    var events = new ClientEvents(settings.mqtt().events(), distributors, drops, store.calendar());
    var flapping =
        new Flapping(
            settings.limits().flapping(),
            loops.stream().map(Loop::eventLoop).toList(),
            store::logTimeMillis);
    refusals = new RefusalLog(settings.logsRefusals());
    refusals.setHandshakeListener(this::onFailedHandshake);
    drops.setSampleListener(
        drop -> {
          events.dropped(drop);
          refusals.onDropped(drop);
        });
    var reports =
        new ConnectionReports(
            refusals, new ConnectionLog(settings.logsConnections()), events, flapping);
    var clientMemory =
        new ClientMemory(
            node.memoryBytes(),
            budgets.total(),
            tree::heapBytes,
            () -> storeBytes(node.memoryBytes()));
    store.limitHeap(clientMemory::storeBytesMax, clientMemory.reserveBytes());
    services =
        new Services(
            settings,
            rules,
            new LiveTopicOptions(settings.mqtt().topicOptions(), InstantSource.system()),
            store,
            tree,
            remote,
            effects.published(),
            dispatchers,
            sessionRegistry,
            authentication,
            rates,
            events,
            reports,
            new HugePackets(
                Runtime.getRuntime().maxMemory(),
                store.isShared(),
                budgets,
                this::storeAndBufferBytes),
            clientMemory,
            new ConfiguredQueues(),
            system,
            new Watches());
    administration =
        new Administration(
            () -> services, parts, drops, flapping, counters, listenerCounters, documents);

    parts.forEach(loopParts -> loopParts.start(distributors, store));
    if (store.isShared()) {
      ClientShedding.start(parts, clientMemory);
    }
    dispatchers.start(remote, store.durable());
    store.start(limits, effects);
    system.start();
    remote.start();
    administration.start();
  }

  /// Opens a listener.
  ///
  /// @param ackLevel how safely the messages of the listener's clients are stored before they are
  ///   acknowledged, unless an [AckRule] for the topic overrides it
  /// @throws IOException if the listener cannot be opened. The message names the address and the
  ///   problem
  public OpenListener listen(ListenerSettings settings, AckLevel ackLevel) throws IOException {
    var listener = new OpenListener(ackLevel, false);
    listener.opened(
        Listener.bind(
            settings,
            acceptor,
            group,
            channel -> new Connection(services, loopOf(channel.eventLoop()), listener, channel),
            eventLoop -> loopOf(eventLoop).budgets().strangers(),
            listenerCounters,
            refusals,
            () -> holdsClients));
    listener.listener().identifyAs(services.store().node());
    listener
        .listener()
        .onCredentialsChanged(
            () ->
                eachConnection(
                    connection -> {
                      if (connection.via() == listener) {
                        connection.admission().onCredentials();
                      }
                    }));
    listener.listener().admitAnyOriginIf(() -> services.settings().mqtt().anyOriginWithPassword());
    listeners.add(listener);
    return listener;
  }

  /// Pauses or resumes accepting clients. While clients are held, the listeners keep their ports,
  /// and new connections wait in the operating system's accept queue.
  public void holdClients(boolean holds) {
    holdsClients = holds;
    listeners.forEach(listener -> listener.listener().onHoldChanged());
  }

  public boolean holdsClients() {
    return holdsClients;
  }

  /// Sets the broker's only client observer. Must be called before the first listener opens.
  public void observe(ClientObserver observer) {
    services.events().observe(observer);
  }

  /// Connects a bridge of this node as a client. The bridge needs no login, and access rules, bans,
  /// rate limits and rewrite rules do not apply to it. Its listener is open only during this call,
  /// and accepts only this socket. This method blocks, so it must not be called on an event loop.
  ///
  /// @param socket an unbound socket
  public void connectBridge(Socket socket, int payloadBytesMax)
      throws IOException, InterruptedException {
    socket.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
    SocketAddress expected = socket.getLocalSocketAddress();
    var via = new OpenListener(AckLevel.REPLICATED, true);
    var accepted = new CountDownLatch(1);
    Function<Channel, ChannelHandler> handler =
        channel -> {
          if (!expected.equals(channel.remoteAddress())) {
            var unused = channel.close();
            return new ChannelInboundHandlerAdapter();
          }
          accepted.countDown();
          return new Connection(services.withoutRules(), loopOf(channel.eventLoop()), via, channel);
        };
    var settings =
        ListenerSettings.ofBridges(
            Math.min(
                BrokerSettings.PACKET_BYTES_MAX,
                payloadBytesMax + BrokerSettings.PACKET_OVERHEAD_BYTES));
    try (Listener listener =
        Listener.bind(
            settings,
            acceptor,
            group,
            handler,
            eventLoop -> loopOf(eventLoop).budgets().strangers(),
            listenerCounters,
            refusals)) {
      via.opened(listener);
      socket.connect(listener.address());
      if (!accepted.await(settings.connectTimeout().toSeconds(), TimeUnit.SECONDS)) {
        throw new IOException("This node is too busy to accept the bridge");
      }
    }
  }

  public BrokerSettings settings() {
    return services.settings();
  }

  /// Closes a listener and disconnects its clients. When this returns, its address is free.
  public void close(OpenListener listener) {
    listener.close();
    listeners.remove(listener);
    eachConnection(
        connection -> {
          if (connection.via() == listener) {
            connection
                .life()
                .disconnectForMaintenance(
                    ReasonCode.ADMINISTRATIVE_ACTION, "the listener was closed or changed");
          }
        });
  }

  /// Disconnects the clients of a listener, because this node is cut off from its cluster. Does not
  /// wait for the connections to close.
  public void disconnectCutOff(OpenListener listener) {
    eachConnection(
        connection -> {
          if (connection.via() == listener) {
            connection
                .life()
                .disconnectForMaintenance(ReasonCode.SERVER_BUSY, Connection.NO_MAJORITY);
          }
        });
  }

  /// Disconnects all clients, so that they use another node of the cluster. Does not wait for the
  /// connections to close.
  public void sendClientsAway() {
    eachConnection(connection -> connection.life().sendAway());
  }

  /// Disconnects up to `count` clients, so that they use another node. Does not wait for the
  /// connections to close.
  ///
  /// @param address the server to which MQTT 5 clients are pointed with a Server Reference, or null
  ///   to name no server
  /// @return the IDs of the disconnected clients
  public CompletableFuture<List<String>> moveClients(@Nullable String address, int count) {
    var left = new AtomicInteger(count);
    CompletableFuture<List<String>> all = CompletableFuture.completedFuture(List.of());
    for (LoopParts part : parts) {
      all =
          all.thenCombine(
              CompletableFuture.supplyAsync(
                  () -> moveClients(part.connections(), address, left), part.loop().eventLoop()),
              (movedSoFar, more) -> Stream.concat(movedSoFar.stream(), more.stream()).toList());
    }
    return all;
  }

  private static List<String> moveClients(
      LoopConnections connections, @Nullable String address, AtomicInteger left) {
    List<String> moved = new ArrayList<>();
    connections.forEach(
        connection -> {
          Session session = connection.session();
          if (left.get() > 0
              && session != null
              && connection.life().isOpen()
              && !connection.isOfBridge()
              && left.getAndDecrement() > 0) {
            moved.add(session.clientId());
            connection.life().sendTo(address, "other nodes have fewer clients");
          }
        });
    return moved;
  }

  /// Stops accepting clients, and closes all connections without a DISCONNECT, as a crash would.
  public void cutClients() {
    listeners.forEach(listener -> listener.listener().stopAccepting());
    parts.forEach(
        loop -> loop.connections().submitForEach(connection -> connection.life().closeNow()));
  }

  /// Changes the settings. The new settings apply only to new connections, because connected
  /// clients received the old values in CONNACK.
  public void change(BrokerSettings settings) {
    Services before = services;
    services = before.with(settings);
    before.reports().change(settings);
    before.topicOptions().set(settings.mqtt().topicOptions());
    system.setInterval((int) settings.mqtt().sysInterval().toSeconds());
  }

  /// The heap of the stored sessions, and of a store in memory. What exceeds the sessions' own
  /// budget is left out, so that stored sessions cannot keep all clients from connecting.
  private long storeBytes(long heapBytes) {
    StateSizes sizes = store.sizes();
    // A store in memory always gets a sixteenth of the heap, and an eighth of that in reserve.
    long tablesMin = sizes.tablesHeapBytesMax() == Long.MAX_VALUE ? 0 : heapBytes / 14;
    return Math.min(sizes.wholeHeapBytes(), store.limits().heapBytes())
        + Math.max(tablesMin, sizes.tablesHeapBytes());
  }

  private long storeAndBufferBytes() {
    StateSizes sizes = store.sizes();
    long storeBytes = sizes.wholeHeapBytes() + sizes.tablesHeapBytes();
    return storeBytes + parts.stream().mapToLong(loop -> loop.buffers().borrowedBytes()).sum();
  }

  private void onFailedHandshake(SocketAddress from, Cause cause) {
    for (LoopParts loopParts : parts) {
      if (loopParts.loop().inEventLoop()) {
        loopParts
            .devices()
            .onRefusedLogin(
                Client.unknown(cause.clientId(), from),
                store.logTimeMillis(),
                "handshake-failed",
                cause.text());
      }
    }
  }

  private void eachConnection(Consumer<Connection> action) {
    parts.forEach(loopParts -> loopParts.connections().submitForEach(action));
  }

  private LoopParts loopOf(EventLoop eventLoop) {
    LoopParts loop = byEventLoop.get(eventLoop);
    if (loop == null) {
      throw new IllegalStateException("A channel came on an event loop that is none of ours");
    }
    return loop;
  }

  /// Returns the interface through which operators inspect and control the broker.
  public Administration administration() {
    return administration;
  }

  /// Stops accepting clients and disconnects all clients. Waits up to five seconds for them to
  /// close their connections.
  public void closeClients() throws InterruptedException {
    listeners.forEach(listener -> listener.listener().stopAccepting());
    eachConnection(connection -> connection.life().shutDown());
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS);

    while (connectionCount.get() > 0 && System.nanoTime() < deadline) {
      TimeUnit.MILLISECONDS.sleep(5);
    }
    if (connectionCount.get() > 0) {
      LOG.info("{} clients did not close in time", connectionCount.get());
    }
  }

  /// Disconnects all clients, applies everything they submitted, and stops.
  @Override
  public void close() {
    try {
      closeClients();
      listeners.forEach(OpenListener::close);
      store.close();
      services.remote().close();
      administration.close();
      if (group.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(2, TimeUnit.SECONDS)) {
        parts.forEach(loopParts -> loopParts.buffers().close());
      }
      acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
