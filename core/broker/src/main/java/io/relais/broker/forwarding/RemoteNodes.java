package io.relais.broker.forwarding;

import static java.util.Objects.requireNonNull;

import io.relais.broker.loop.Loop;
import io.relais.broker.rate.Rates;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.RemoteMembers;
import io.relais.broker.routing.Route;
import io.relais.broker.routing.Router;
import io.relais.broker.routing.SharedGroup;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.cluster.Store;
import io.relais.cluster.peer.Bus;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The broker's view of the other nodes of a cluster. Each node tells the others which filters its
/// clients subscribe to, and gets only the QoS 0 messages that match. QoS 1 and 2 messages reach
/// other nodes through the Raft log or through [DirectForwarder]. If the node chosen to deliver a
/// message of a shared subscription fails before it receives the message, another node is chosen.
///
/// Owner: the links of the [Bus]; each link updates the state of the node at its other end. Other
/// threads may call the methods whose comments say so.
public final class RemoteNodes implements Bus.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteNodes.class);

  private static final int FILTERS_BYTES = 64 * 1024;

  /// How long another node's topic filters are kept after the link to it has broken. That node's
  /// clients may still be connected, and keeping the filters lets this node count the messages that
  /// they miss as dropped.
  private static final long FILTERS_KEPT_SECONDS = 10;

  /// Is notified about the members of shared subscriptions on other nodes. May be called from any
  /// thread.
  public interface GroupObserver {
    void onMembers(SubscriptionFilter group);

    /// Called when this node has learned of all members of shared subscriptions on another node.
    void onNodeKnown();

    /// Called when the members on other nodes have refused a queue entry.
    void onRefused(RefusedEntry entry);
  }

  private final Store store;
  private final boolean shared;
  private final Barrier barrier;
  private final Rates rates;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("relais-nodes").factory());
  private final Bus bus;
  private final SubscriptionTree tree;
  private final GroupObserver groupObserver;
  private final List<DirectForwarder> forwarders; // indexed by loop
  private final List<Distributor> distributors;
  private final Map<String, RemoteNode> nodes =
      new ConcurrentHashMap<>(); // replaced whenever a new link to the node opens
  private final Map<String, Subscribed> subscribed = new ConcurrentHashMap<>();
  private final PeerMessageReceiver arrivals;
  private final IdleMembers idleMembers;
  private final List<TurnRequests> requests; // indexed by loop

  /// The nodes whose subscriptions this node knows.
  private final Set<String> known = ConcurrentHashMap.newKeySet();

  private final AtomicLong linksOpened = new AtomicLong();

  public RemoteNodes(
      Store store,
      SubscriptionTree tree,
      GroupObserver groupObserver,
      List<Distributor> distributors,
      Barrier.Duties local,
      Rates rates) {
    this.store = store;
    this.shared = store.isShared();
    this.bus = store.bus();
    this.tree = tree;
    this.groupObserver = groupObserver;
    this.distributors = distributors;
    this.rates = rates;
    this.barrier = new Barrier(bus, local, System::nanoTime);
    this.forwarders =
        distributors.stream().map(distributor -> new DirectForwarder(distributor.loop())).toList();
    distributors.forEach(
        distributor -> distributor.afterFlush(forwarder(distributor.loop())::flush));
    this.arrivals = new PeerMessageReceiver(distributors, forwarders, barrier, bus);
    this.idleMembers = new IdleMembers(tree);
    this.requests =
        distributors.stream()
            .map(distributor -> new TurnRequests(distributor.loop(), barrier))
            .toList();
  }

  public DirectForwarder forwarder(Loop loop) {
    return forwarders.get(loop.index());
  }

  public void start() {
    if (shared) {
      timer.execute(this::tick);
      bus.start(this);
    }
  }

  public void close() {
    timer.shutdownNow();
  }

  private void tick() {
    Duration pause = Barrier.TICK;
    try {
      Duration allowed = barrier.tick();
      reportRates();
      if (!rates.hasLimits()) {
        pause = allowed;
      }
    } catch (RuntimeException e) { // a failure must not stop the timer
      LOG.error("The other nodes were not checked because of an internal error", e);
    }
    if (!timer.isShutdown()) {
      var unused = timer.schedule(this::tick, pause.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void reportRates() {
    ByteWriter frame = Frame.RATES.begin();
    if (rates.writeUse(frame)) {
      byte[] bytes = frame.copy();
      bus.nodes().forEach(node -> bus.send(node, bytes, true));
    }
  }

  // ---- filters

  /// Tells another node which filters have subscribers on this node. Called while the subscription
  /// tree's lock is held, so the changes are sent in order.
  private final class Subscribed implements SubscriptionTree.Follower {
    private final String node;
    private final ByteWriter filters = new ByteWriter(256);

    Subscribed(String node) {
      this.node = node;
    }

    @Override
    public void onAll(List<String> all, List<SharedGroup> groups) {
      begin(Frame.SUBSCRIBED);
      for (String filter : all) {
        if (isForOthers(filter)) {
          filters.sized(filter);
          if (filters.length() >= FILTERS_BYTES) {
            send();
            begin(Frame.SUBSCRIBED);
          }
        }
      }
      send();
      groups.forEach(this::onMembers);
      begin(Frame.TOLD_ALL);
      send();
    }

    @Override
    public void onMembers(SharedGroup group) {
      begin(Frame.MEMBERS);
      filters.sized(group.filter.text()).variable(group.size());
      send();
    }

    @Override
    public void onChange(String filter, boolean hasSubscribers) {
      if (isForOthers(filter)) {
        begin(hasSubscribers ? Frame.SUBSCRIBED : Frame.UNSUBSCRIBED);
        filters.sized(filter);
        send();
      }
    }

    private void begin(Frame kind) {
      kind.begin(filters);
    }

    private void send() {
      bus.send(node, filters.copy(), false);
    }
  }

  /// Excludes `$SYS` filters, because each node publishes its own `$SYS` values.
  private static boolean isForOthers(String filter) {
    return !filter.equals("$SYS") && !filter.startsWith("$SYS/");
  }

  // ---- the links

  @Override
  public void opened(String name) {
    RemoteNode before = nodes.put(name, new RemoteNode(name, bus, distributors.size()));
    if (before != null) {
      tree.removeFilters(before);
    }
    var follower = new Subscribed(name);
    subscribed.put(name, follower);
    // before the members, so that the other node never sends their messages without a handover
    bus.send(name, Frame.READS_HANDOVERS.begin().copy(), false);
    tree.follow(follower);
    bus.send(name, Frame.CONFIRMS.begin().copy(), false);
    barrier.opened(name);
  }

  @Override
  public void closed(String name) {
    RemoteNode node = node(name);
    barrier.closed(name);
    node.setConfirms(false);
    known.remove(name);
    tree.unfollow(requireNonNull(subscribed.remove(name)));
    tree.removeMembers(node);
    node.unconfirmed.close().forEach(this::chooseAgain);
    try {
      var unused = timer.schedule(() -> forget(node), FILTERS_KEPT_SECONDS, TimeUnit.SECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("The link to {} closed after this node had stopped", name);
    }
  }

  private void forget(RemoteNode node) {
    tree.removeFilters(node);
    nodes.remove(node.name, node);
  }

  @Override
  public void received(String node, byte[] frame) {
    var reader = new ByteReader(frame);
    Frame kind = Frame.read(reader);
    switch (kind) {
      case SUBSCRIBED -> {
        while (!reader.isAtEnd()) {
          tree.add(reader.string(), node(node));
        }
      }
      case UNSUBSCRIBED -> {
        while (!reader.isAtEnd()) {
          tree.remove(reader.string(), node(node));
        }
      }
      case MEMBERS -> {
        SubscriptionFilter group = PeerMessageReceiver.group(reader.string());
        tree.set(new RemoteMembers(group, node(node), reader.variableInt()));
        groupObserver.onMembers(group);
      }
      case TOLD_ALL -> {
        known.add(node);
        linksOpened.incrementAndGet();
        groupObserver.onNodeKnown();
      }
      case ANNOUNCE, CATCH_UP, TAKE_OVER -> barrier.received(node, kind, reader);
      case ANSWER -> {
        node(node).onAnswer(reader.u8(), reader.u8());
        barrier.received(node, kind, new ByteReader(frame, 1));
      }
      case CONFIRMS -> node(node).setConfirms(true);
      case READS_HANDOVERS -> node(node).onReadsHandovers();
      case FIND_IDLE -> idleMembers.onRequest(node(node), reader);
      case HAS_IDLE -> idleMembers.onResponse(node(node), reader);
      case REFUSED_ENTRY -> groupObserver.onRefused(RefusedEntry.read(reader));
      case FORWARD -> arrivals.onForwarded(node(node), frame);
      case FORWARD_CONFIRMED ->
          arrivals.onForwardConfirmed(node(node), reader.variableInt(), reader.u8());
      case RATES -> rates.readUse(reader, store.logTimeMillis());
      case REACHED -> node(node).unconfirmed.onReached(reader.u8());
      case AFTER -> arrivals.awaitLog(node(node), reader.u8());
      case MESSAGES -> arrivals.onMessages(frame);
      // Ignore unknown kinds of frames. A newer release may add only frames that are safe to
      // ignore, unless it raises the cluster's format number.
      case null -> {}
    }
  }

  private RemoteNode node(String name) {
    RemoteNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("Not a node of this cluster: " + name);
    }
    return node;
  }

  /// Whether this node and the given node know each other's subscriptions. May be called from any
  /// thread.
  public boolean isLinked(String node) {
    return known.contains(node);
  }

  /// Counts how often [#isLinked] has become true. May be called from any thread.
  public long linksOpened() {
    return linksOpened.get();
  }

  /// Whether it is certain that no member of a shared subscription is connected to another node.
  /// May be called from any thread.
  public boolean isWithoutMembers(SubscriptionFilter group) {
    return knowsAllMembers() && tree.elsewhere(group).isEmpty();
  }

  /// Whether all other nodes have reported their members of shared subscriptions. May be called
  /// from any thread.
  public boolean knowsAllMembers() {
    return known.containsAll(bus.nodes());
  }

  // ---- the barrier: call from the given loop, or otherwise from any thread. A single node runs
  // each task immediately.

  public boolean isCluster() {
    return shared;
  }

  /// Whether a topic's cached subscribers (`route`) include every matching subscriber in the
  /// cluster.
  public boolean isComplete(Route route, Router router) {
    // Check last whether the cached subscribers (`route`) are still valid. In the opposite order, a
    // new subscription could arrive between the two checks, and outdated subscribers would count as
    // complete.
    return barrier.knowsAllSubscribers() && router.isValid(route);
  }

  /// Whether another node may have acknowledged something that this node has not seen. This is
  /// possible even after [#afterCatchingUp], which stops waiting for unresponsive nodes.
  public boolean mayBeBehind() {
    return shared && !barrier.knowsAllSubscribers();
  }

  /// Runs a task on the loop once messages from all nodes can reach this node's subscribers.
  ///
  /// @param durable whether a subscription has changed in the store
  public void afterAllKnow(boolean durable, Loop loop, Runnable task) {
    if (shared) {
      requests.get(loop.index()).announce(durable, task);
    } else {
      task.run();
    }
  }

  /// Runs a task on the loop once the messages already published on other nodes have been stored
  /// and delivered on this node.
  public void afterCatchingUp(Loop loop, Runnable task) {
    if (shared) {
      requests.get(loop.index()).catchUp(task);
    } else {
      task.run();
    }
  }

  /// Runs a task on the loop once the client no longer has a session on another node.
  public void afterRelease(Takeover takeover, Loop loop, Runnable task) {
    if (shared) {
      requests.get(loop.index()).takeOver(takeover, task);
    } else {
      task.run();
    }
  }

  /// Returns the nodes that have recently been slow to respond to [Barrier] requests.
  public Set<String> delayingNodes() {
    return barrier.delayingNodes();
  }

  /// Returns the log position of the last command that this node has applied. Takes no lock.
  public long applied() {
    return barrier.applied();
  }

  /// Called when this node has applied all commands up to a log position, and has passed their
  /// messages to the loops.
  public void onApplied(long position) {
    barrier.onApplied(position);
  }

  // ---- QoS 1 and 2 messages for members of shared groups; any thread

  /// Tracks a shared subscription's message until the node that was chosen to deliver it confirms
  /// receipt. A message assigned to this node is not tracked, because if this node fails, it cannot
  /// choose another subscriber anyway.
  public void trackUnconfirmed(String node, UnconfirmedMessages.Entry entry) {
    if (node.equals(store.node()) || node.equals(Command.Served.BY_QUEUE)) {
      return;
    }
    RemoteNode to = nodes.get(node);
    if (to == null || !to.unconfirmed.add(entry)) {
      chooseAgain(entry);
    }
  }

  /// Asks the other nodes for an idle member that could take a message. The busy member gets each
  /// response through [io.relais.broker.routing.Subscriber#onIdleMember].
  public void findIdleMember(
      SubscriptionFilter group, String busyClientId, String topic, int contentBytes) {
    idleMembers.find(group, busyClientId, topic, contentBytes);
  }

  /// Returns the format that all nodes use.
  public int clusterFormat() {
    return store.format();
  }

  /// Reports to the other nodes that this node has received all shared subscription messages
  /// assigned to it, up to this Raft log position.
  public void reportReached(long position) {
    for (String node : nodes.keySet()) {
      bus.send(node, Frame.REACHED.begin().u8(position).copy(), false);
    }
  }

  /// Passes a shared subscription's message to another of its subscribers, because the node that
  /// was chosen for the message is down. That node may already have delivered the message, so a QoS
  /// 2 message is dropped instead, to avoid a duplicate.
  private void chooseAgain(UnconfirmedMessages.Entry entry) {
    Message message = entry.message();
    Distributor to =
        distributors.get(Math.floorMod(message.topic().hashCode(), distributors.size()));
    Loop loop = to.loop();
    loop.eventLoop()
        .execute(
            () -> {
              if (message.qos() == 1) {
                to.redeliver(message, entry.group());
              } else {
                loop.dropped(DropReason.NO_MEMBER, null, message, message.qos());
              }
            });
  }
}
