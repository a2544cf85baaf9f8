package io.relais.cluster.peer;

import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Threads;
import io.relais.storage.ClusterFormats;
import io.relais.storage.table.StoreException;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connections between the nodes of a cluster. A node opens a connection to send requests to
/// another node, or to start a link of the [Bus].
///
/// Owner: any thread. Each incoming connection has a virtual thread, and each other node is checked
/// by a dedicated thread. Limits: [#UNIDENTIFIED_MAX] connections that have not sent their request
/// type yet, and a few connections per node for each [Request]. A node that stops sending or
/// reading in the middle of a request is disconnected, see [Link].
public final class Peers implements PeerView, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

  /// A node that has not responded for this long is considered unreachable, rather than just busy.
  public static final Duration UNREACHABLE = Duration.ofSeconds(5);

  // "RLC3" in ASCII. It stays the same in all versions of the protocol between nodes
  private static final int MAGIC = 0x52_4C_43_33;
  private static final int UNIDENTIFIED_MAX = 64;
  // a large accept queue, so that a connection flood does not keep nodes out
  private static final int BACKLOG = 1_000;
  private static final int CONNECT_MILLIS = 1_000;
  // timeout for requesting another node's status report; short, because an operator is waiting
  private static final int ABOUT_MILLIS = 1_000;
  private static final int RESPONSE_MILLIS = 3_000;
  private static final int REQUEST_BYTES_MAX = 2 << 20;
  private static final int RESPONSE_BYTES_MAX = 16 << 20;
  // timeout of `requestChange`; long, because a majority must agree
  private static final int CHANGE_MILLIS = 45_000;
  private static final int CHECK_INTERVAL_MILLIS = 500;
  private static final int CHECK_GAP_MILLIS = 20; // minimum time between checks
  // a node that does not respond to a check within this time counts as silent
  private static final int CHECK_MILLIS = 1_000;
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration BIND_LOOKUP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

  /// A change that one node can request from another. Each change concerns one member.
  public enum Change {
    /// Sent to the leader: the member has no data, so it must not vote.
    RESIGN,
    /// Sent to the leader: the member has given up its vote with [#RESIGN], and now wants to copy
    /// the log and vote.
    JOIN,
    /// Sent to the leader: remove the member from the cluster.
    REMOVE,
    /// Sent to the leader: transfer the leadership to the member.
    TRANSFER,
    /// Sent to the member itself: start draining.
    DRAIN,
    /// Sent to the member itself: accept clients again.
    RESUME,
    /// Sent to the leader: the member's disk is nearly full, and the member wants to pause log
    /// replication and voting.
    STEP_ASIDE
  }

  /// Handles the requests of other nodes.
  public interface Duties {
    Presence presence();

    /// Handles a log entry from a node that believes that this node is the leader.
    ///
    /// @return whether the log has accepted the entry
    /// @throws StoreException if the entry cannot be read
    boolean onEntry(byte[] entry);

    /// @return the reason if the change was refused, or an empty string if it is done
    String onChange(Change change, String member);

    /// Called with a member list that another node of this cluster has reported.
    default void onRoster(Roster roster) {}

    /// Called when the host name of a member resolves to a different IP address.
    default void onMoved(String member) {}

    /// Called when a member responds again, or for the first time.
    default void onBack(String member) {}

    /// Called when the process of a member seems to have just exited, and repeatedly once the
    /// member has been silent for [#UNREACHABLE].
    default void onUnreachable(String member) {}
  }

  /// The request types. A type is sent as its ordinal, so add new types at the end.
  enum Request {
    PRESENCE(UNIDENTIFIED_MAX),
    /// Entries without receipts, which 1.4.0 sends to a leader that has missed a check.
    ENTRY(1),
    CHANGE(8),
    /// Not served. The constant keeps the ordinals of the later types.
    CHECKPOINT(1),
    ABOUT(64),
    BUS(1),
    QUESTION(64),
    ROSTER(UNIDENTIFIED_MAX),
    WATCH(1),
    ANSWERED_ENTRY(1),
    TRANSFER(2),
    ADDRESS(8),
    LOG(8);

    /// The maximum number of connections per node for this request type.
    final int connectionsMax;

    Request(int connectionsMax) {
      this.connectionsMax = connectionsMax;
    }
  }

  private final String node;
  private final Set<String> checked = new TreeSet<>(); // guarded by this
  private final @Nullable NodeTls tls;
  private final Duties duties;
  private final HostResolver resolver;
  private final PeerChecks checks;
  private final ServerSocket server;
  private final Thread acceptor;
  private final LinkBus bus;
  private final EntryLinks entryLinks = new EntryLinks(this);
  private final PeerLogLinks logLinks = new PeerLogLinks(this);
  private final Transfers transfers = new Transfers(this);
  // links that are closed if a write makes no progress
  private final Set<Link> watched = ConcurrentHashMap.newKeySet();
  // one semaphore per member, which wakes the thread that checks that member
  private final Map<String, Semaphore> wakes = new ConcurrentHashMap<>();
  private final InboundConnections inbound = new InboundConnections();
  private volatile Supplier<String> about = () -> "";
  private volatile boolean closed;
  private final Clock clock = Clock.SYSTEM; // real time, like the socket timeouts
  private final Interval warnings = new Interval(clock, WARNING_INTERVAL);

  /// Creates an instance that does not remember IP addresses across restarts.
  public Peers(
      String node,
      InetSocketAddress bind,
      Map<String, InetSocketAddress> addresses,
      @Nullable NodeTls tls,
      Duties duties)
      throws IOException {
    this(
        node,
        bind,
        addresses,
        tls,
        duties,
        new HostResolver(HostResolver::lookUpInSystem, Map.of(), unused -> {}, Clock.SYSTEM));
  }

  /// Starts to accept requests from other nodes, and to check on them.
  ///
  /// @param addresses the addresses of all nodes, including this one
  /// @param tls the TLS configuration, or null if connections are not encrypted
  /// @throws IOException if the address cannot be bound. The message names the address and the
  ///   problem
  public Peers(
      String node,
      InetSocketAddress bind,
      Map<String, InetSocketAddress> addresses,
      @Nullable NodeTls tls,
      Duties duties,
      HostResolver resolver)
      throws IOException {
    this.resolver = resolver;
    this.tls = tls;
    this.node = node;
    this.duties = duties;
    this.checks = new PeerChecks(node, duties, new CheckRequests(), resolver, clock);
    this.bus = new LinkBus(node, new Dialer());
    this.server = new ServerSocket();
    server.setReuseAddress(true);
    try {
      server.bind(resolver.resolveAnew(bind, BIND_LOOKUP_TIMEOUT), BACKLOG);
    } catch (IOException e) {
      server.close();
      throw new IOException(
          "Cannot listen on %s:%d for the other nodes (cluster.bind): %s"
              .formatted(bind.getHostString(), bind.getPort(), e.getMessage()),
          e);
    }
    setMembers(addresses);
    acceptor = Threads.light().name("relais-peers").start(this::accept);
  }

  /// Connects to new members, and disconnects members that were removed. Does not block.
  public synchronized void setMembers(Map<String, InetSocketAddress> members) {
    checks.setMembers(members);
    bus.setNodes(members.keySet());
    for (String other : checked) {
      if (!members.containsKey(other)) {
        entryLinks.close(other);
        inbound.leaveAll(kind(other, Request.ENTRY));
        inbound.leaveAll(kind(other, Request.ANSWERED_ENTRY));
      }
    }
    for (String other : members.keySet()) {
      if (!other.equals(node) && checked.add(other)) {
        Thread.ofPlatform().daemon().name("relais-peer-" + other).start(() -> checkOn(other));
      }
    }
  }

  /// Adds an address to try whenever the member does not respond at its known address.
  public void addFallbackAddress(String member, InetSocketAddress address) {
    checks.addFallbackAddress(member, address);
  }

  @Override
  public Map<String, String> addresses() {
    return checks.addresses();
  }

  /// The links to the other nodes.
  public Bus bus() {
    return bus;
  }

  public LogLinks logLinks() {
    return logLinks;
  }

  public Transfers transfers() {
    return transfers;
  }

  @Override
  public void pauseLog(boolean isPaused) {
    logLinks.pause(isPaused);
  }

  @Override
  public boolean isLogPaused() {
    return logLinks.isPaused();
  }

  @Override
  public AddressClaims claims() {
    return checks.claims();
  }

  @Override
  public boolean isLinked(String other) {
    return bus.isGreetedBy(other);
  }

  // ---- checking which nodes are reachable

  @Override
  public Map<String, Presence> present() {
    return checks.present();
  }

  @Override
  public boolean isSilentFor(String other, Duration time) {
    return checks.isSilentFor(other, time);
  }

  @Override
  public Map<String, String> incompatible() {
    return checks.incompatible();
  }

  @Override
  public Map<String, Presence> presentNow() {
    // Collect the responses in a new map, because a slow periodic check could overwrite the shared
    // map with an older response.
    Map<String, Presence> now = new ConcurrentHashMap<>();
    try (ExecutorService threads = Threads.onePerTask()) {
      bus.nodes()
          .forEach(
              other ->
                  threads.execute(
                      () ->
                          checks
                              .check(other, this::presenceAt)
                              .ifPresent(presence -> now.put(other, presence))));
    }
    return now;
  }

  private void checkOn(String other) {
    Semaphore wake = wakes.computeIfAbsent(other, unused -> new Semaphore(0));
    try (var watch = new Watch()) {
      while (keepsChecking(other)) {
        checks.checkRound(other, address -> presenceOf(other, address, watch));
        watched.removeIf(link -> link.plain.isClosed());
        watched.stream().filter(Link::isStuck).forEach(Peers::close);
        long earliestNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(CHECK_GAP_MILLIS);
        var unused = wake.tryAcquire(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        TimeUnit.NANOSECONDS.sleep(earliestNanos - clock.nanos());
        wake.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void checkSoon(String other) {
    Semaphore wake = wakes.get(other);
    if (wake != null) {
      wake.release();
    }
  }

  /// @param listener called for each member that responds at a different address than the known one
  public void whenFound(BiConsumer<String, InetSocketAddress> listener) {
    checks.whenFound(listener);
  }

  private synchronized boolean keepsChecking(String other) {
    if (closed || !checks.isMember(other)) {
      checked.remove(other);
    }
    return checked.contains(other);
  }

  private Presence presenceOf(String other, InetSocketAddress address, Watch watch)
      throws IOException {
    Presence presence = watch.poll();
    if (presence != null) {
      return presence;
    }
    presence = presenceAt(address);
    // Open a persistent connection for status polling only if the other node knows this node as a
    // member of its cluster. Otherwise, the other node would refuse the connection.
    if (presence.node().equals(other)
        && presence.roster().has(node)
        && checks.isSameCluster(presence)) {
      watch.begin(open(other, Request.WATCH), CHECK_MILLIS);
    }
    return presence;
  }

  private final class CheckRequests implements PeerChecks.Network {
    @Override
    public Presence at(InetSocketAddress address) throws IOException {
      return presenceAt(address);
    }

    @Override
    public void sendRoster(String other, Roster roster) throws IOException {
      Link link = open(other, Request.ROSTER);
      try (link.socket) {
        link.out.writeUTF(roster.encode());
        link.out.flush();
      }
    }

    @Override
    public String claimAddress(Presence other, InetSocketAddress localAddress) throws IOException {
      Link link = open(other.node(), Request.ADDRESS);
      try (link.socket) {
        link.out.writeUTF(localAddress.getHostString());
        link.out.writeShort(localAddress.getPort());
        link.out.writeLong(duties.presence().health().process());
        link.out.flush();
        return link.in.readUTF();
      }
    }

    @Override
    public void onMoved(String other) {
      entryLinks.close(other);
    }

    @Override
    public void checkSoon(String other) {
      Peers.this.checkSoon(other);
    }
  }

  @Override
  public Presence presenceAt(InetSocketAddress address) throws IOException {
    Link link = open(address, Request.PRESENCE);
    try (link.socket) {
      link.socket.setSoTimeout(CHECK_MILLIS);
      link.out.flush();
      IncompatibleNodeException.check(
          Roster.written(address), ClusterFormats.read(link.in), formats());
      return Presence.read(link.in);
    } catch (IncompatibleNodeException e) {
      warn("{}", e.getMessage());
      throw e;
    }
  }

  // ---- sending requests

  /// Requests another node's status report, which that node supplies through [#setAbout].
  ///
  /// @return the report, or an empty string if the node has not joined the cluster yet
  /// @throws IOException if the other node does not respond
  public String about(String other) throws IOException {
    Link link = open(other, Request.ABOUT);
    try (link.socket) {
      link.socket.setSoTimeout(ABOUT_MILLIS);
      link.out.flush();
      return link.in.readUTF();
    }
  }

  /// Sends a log entry to the leader. Only one thread at a time may do so.
  public Receipt sendEntry(String leader, byte[] entry) {
    return entryLinks.send(leader, entry);
  }

  @Override
  public boolean offerEntry(String leader, byte[] entry) {
    return entryLinks.offer(leader, entry);
  }

  @Override
  public void cancelEntry(String formerLeader) {
    entryLinks.close(formerLeader);
  }

  @Override
  public String requestChange(String other, Change change, String member) throws IOException {
    Link link = open(other, Request.CHANGE);
    try (link.socket) {
      link.socket.setSoTimeout(CHANGE_MILLIS);
      link.out.writeUTF(change.name());
      link.out.writeUTF(member);
      link.out.flush();
      return link.in.readUTF();
    }
  }

  private final class Dialer implements LinkBus.Dialer {
    @Override
    public Link dial(String other) throws IOException {
      Link link = open(other, Request.BUS);
      link.out.flush();
      return link;
    }

    @Override
    public void onBroken(String other) {
      checkSoon(other);
    }

    @Override
    public byte[] ask(String other, byte[] payload) throws IOException {
      Link link = open(other, Request.QUESTION);
      try (link.socket) {
        link.socket.setSoTimeout(RESPONSE_MILLIS);
        write(payload, link.out);
        return link.read(RESPONSE_BYTES_MAX);
      }
    }
  }

  static void write(byte[] bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
    out.flush();
  }

  /// Opens a connection that is closed if the other node stops reading.
  Link openWatched(String other, Request request) throws IOException {
    Link link = open(other, request);
    watched.add(link);
    return link;
  }

  private Link open(String other, Request request) throws IOException {
    Link link = open(checks.address(other), request);
    // name the intended receiver, because another node may have taken over its IP address
    link.out.writeUTF(other);
    return link;
  }

  private Link open(InetSocketAddress address, Request request) throws IOException {
    var socket = new Socket();
    try {
      socket.connect(resolver.resolve(address, LOOKUP_TIMEOUT), CONNECT_MILLIS);
      var link = new Link(socket, tls, true);
      link.out.writeInt(MAGIC);
      formats().write(link.out);
      link.out.writeUTF(node);
      link.out.writeUTF(duties.presence().cluster());
      link.out.writeByte(request.ordinal());
      return link;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private ClusterFormats formats() {
    return ClusterFormats.OWN.writing(duties.presence().roster().format());
  }

  // ---- handling requests

  /// Sets the supplier of this node's status report, which other nodes request with [#about].
  public void setAbout(Supplier<String> description) {
    about = description;
  }

  private void accept() {
    while (!closed) {
      try {
        Socket socket = server.accept();
        inbound.enter(socket, "strangers", UNIDENTIFIED_MAX);
        Threads.light().name("relais-peer").start(() -> serve(socket));
      } catch (IOException e) {
        if (!closed) {
          warn("A node could not connect: {}", e.toString());
        }
      }
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      var link = new Link(socket, tls, false);
      if (link.in.readInt() != MAGIC) {
        warn("{} is not a node running this version of Relais", socket.getRemoteSocketAddress());
        return;
      }
      ClusterFormats formats = ClusterFormats.read(link.in);
      String other = link.readName();
      String cluster = link.readName();
      int kind = link.in.readUnsignedByte();
      // respond before any validation, so that even misconfigured nodes get this node's status
      if (kind == Request.PRESENCE.ordinal()) {
        formats().write(link.out);
        duties.presence().write(link.out);
        link.out.flush();
        IncompatibleNodeException.check(other, formats, formats());
        if (checks.present(other) == null) {
          // the sender did not respond to its last check, so it has probably just started
          checkSoon(other);
        }
        return;
      }
      IncompatibleNodeException.check(other, formats, formats());
      if (kind >= Request.values().length) {
        LOG.debug("The node '{}' sent a request from a later version: {}", other, kind);
      } else if (!link.readName().equals(node)) {
        warn("A request from node '{}' is not meant for this node", other);
      } else if (!cluster.equals(duties.presence().cluster())) {
        // no warning while this node has no cluster, because it is about to join
        if (!duties.presence().cluster().isEmpty()) {
          warn("The node '{}' belongs to another cluster and was rejected", other);
        }
      } else if (kind == Request.ROSTER.ordinal()) {
        // Accept a member list before checking the sender, because it may come from a member that
        // this node does not know yet.
        duties.onRoster(Roster.decode(link.in.readUTF()));
      } else if (!checks.isMember(other)) {
        warn("The node '{}' is not a member of the cluster and was rejected", other);
      } else {
        Request request = Request.values()[kind];
        inbound.enter(socket, kind(other, request), request.connectionsMax);
        handleRequest(other, request, link);
      }
    } catch (IncompatibleNodeException e) {
      warn("{}", e.getMessage());
    } catch (SSLException e) {
      warn(
          "A node at {} cannot talk to this one. Unless it has just stopped, their certificates"
              + " (cluster.tls) are from different CAs or have expired, a clock is wrong, or one of the nodes"
              + " does not use TLS: {}",
          socket.getInetAddress().getHostAddress(),
          e.getMessage());
    } catch (IllegalArgumentException e) {
      warn("A request from {} cannot be read: {}", socket.getInetAddress(), e.getMessage());
    } catch (EOFException e) {
      LOG.debug("A node has closed its connection");
    } catch (IOException e) {
      LOG.debug("The connection from a node was lost: {}", e.toString());
    } finally {
      inbound.leave(socket);
    }
  }

  private static String kind(String other, Request request) {
    return other + " " + request;
  }

  /// Logs a rate-limited warning, because other nodes retry constantly.
  private void warn(String text, @Nullable Object... details) {
    if (warnings.tryStart()) {
      LOG.warn(text, details);
    }
  }

  private void handleRequest(String other, Request request, Link link) throws IOException {
    switch (request) {
      case PRESENCE, ROSTER -> throw new IllegalStateException("That was answered before");
      case CHANGE ->
          link.out.writeUTF(duties.onChange(Change.valueOf(link.readName()), link.readName()));
      case CHECKPOINT ->
          LOG.debug("The node '{}' must request the checkpoint as a transfer", other);
      case TRANSFER -> {
        watched.add(link);
        transfers.respond(other, link.readName(), link);
      }
      case LOG -> {
        watched.add(link);
        logLinks.handleConnection(other, link);
      }
      case ADDRESS -> {
        var claimed =
            InetSocketAddress.createUnresolved(link.readName(), link.in.readUnsignedShort());
        link.out.writeUTF(checks.onAddressClaim(other, claimed, link.in.readLong()));
      }
      case ABOUT -> link.out.writeUTF(about.get());
      case QUESTION -> write(bus.handleRequest(link.read(REQUEST_BYTES_MAX)), link.out);
      case WATCH ->
          Link.readPromptly("relais-watch-" + other, () -> Watch.serve(link, duties::presence));
      case BUS -> {
        bus.serve(other, link);
        return;
      }
      case ENTRY, ANSWERED_ENTRY -> {
        try {
          Link.readPromptly(
              "relais-entries-" + other,
              () -> EntryLinks.receive(link, request == Request.ANSWERED_ENTRY, duties::onEntry));
        } catch (StoreException e) {
          warn("An entry from node '{}' was refused: {}", other, e.getMessage());
        }
      }
    }
    link.out.flush();
  }

  static void close(@Nullable Link link) {
    if (link != null) {
      close(link.plain);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("A connection could not be closed properly: {}", e.toString());
    }
  }

  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    checks.close();
    try {
      server.close();
    } catch (IOException e) {
      LOG.debug("The listener for other nodes did not close cleanly: {}", e.toString());
    }
    awaitAcceptor();
    wakes.values().forEach(Semaphore::release);
    bus.close();
    entryLinks.close();
    watched.forEach(Peers::close);
    inbound.close();
  }

  /// Waits for the acceptor thread, because the address stays in use until that thread has returned
  /// from `accept`.
  private void awaitAcceptor() {
    try {
      if (!acceptor.join(Duration.ofSeconds(10))) {
        LOG.warn("The listener for other nodes did not close within 10 seconds");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
