package io.relais.cluster;

import io.relais.cluster.health.NodeProblem;
import io.relais.cluster.health.Scrubber;
import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.ordering.LocalOrder;
import io.relais.cluster.ordering.Order;
import io.relais.cluster.ordering.ReplicatedOrder;
import io.relais.cluster.ordering.Requests;
import io.relais.cluster.peer.Bus;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Transfers;
import io.relais.cluster.state.EntryApplier;
import io.relais.cluster.state.Generation;
import io.relais.cluster.state.NodeState;
import io.relais.cluster.state.SyncSchedule;
import io.relais.cluster.time.CalendarTime;
import io.relais.runtime.Clock;
import io.relais.storage.Births;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Documents;
import io.relais.storage.DurableSubscriptions;
import io.relais.storage.Effects;
import io.relais.storage.StateSizes;
import io.relais.storage.StoreLimits;
import io.relais.storage.Streams;
import io.relais.storage.Users;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Everything that survives a restart, as the broker sees it. The broker submits commands and asks
/// questions. One thread, the applier, changes the state. An [Order] decides in which order it
/// applies the commands.
///
/// Owner: the caller that opened it, who must close it.
public final class Store implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Store.class);

  /// Why a feature is refused, see [#isFinalized].
  public static final String NOT_FINALIZED = Order.NOT_FINALIZED;

  /// The default of `mqtt.sync-interval`.
  public static final ChangedDefault<Duration> SYNC_INTERVAL =
      new ChangedDefault<>(
          "mqtt.sync-interval",
          Generation.AFTER_1_1,
          SyncSchedule.SHORTEST,
          Duration.ofSeconds(10));

  /// A node whose commands have waited this long for the cluster refuses new clients.
  public static final long SILENCE_MILLIS_MAX = Order.SILENCE_MILLIS_MAX;

  private final String node;
  private final NodeState own;
  private final Order order;
  private final Requests requests;
  private final Bus bus;
  private final @Nullable Peers peers;
  private final StoreHealth health;
  private final Scrubber scrubber;
  private final @Nullable ClusterControl control;
  private final CalendarTime calendar;
  private final Thread applier;
  private final boolean durable;
  private volatile boolean closing;

  Store(
      String node,
      NodeState local,
      Requests requests,
      Order order,
      Bus bus,
      @Nullable Peers peers,
      @Nullable ClusterControl control,
      StoreHealth health,
      Consumer<Throwable> failed) {
    this.peers = peers;
    this.health = health;
    this.scrubber = new Scrubber(local.tables, health, local.clock);
    this.node = node;
    this.bus = bus;
    this.control = control;
    this.own = local;
    this.order = order;
    this.requests = requests;
    this.durable = local.tables.isDurable();
    this.calendar =
        new CalendarTime(
            local.clock,
            local::logTimeMillis,
            () -> local.state.documents().all(Generation.COLLECTION),
            order.isShared() ? node : null,
            local.state.logTimeMillis() + 1);
    this.applier =
        Thread.ofPlatform()
            .name("relais-applier")
            .unstarted(
                () -> {
                  try {
                    order.run(() -> closing);
                  } catch (StoreException e) {
                    failed.accept(e);
                  } catch (RuntimeException | Error e) {
                    LOG.error("The applier failed", e);
                    failed.accept(e);
                  }
                });
  }

  /// Opens the store of a single node. It restores the state, and releases the sessions that had a
  /// connection when the node last stopped. Commands wait until [#start].
  ///
  /// @param tables are closed with the store
  /// @param reserveBytes how much of the disk must stay free. If less is free, messages are refused
  /// @param failed called if the applier has failed. The node must then stop
  /// @throws StoreException if the tables cannot be read or written
  public static Store ofSingleNode(
      String node, Tables tables, long reserveBytes, Consumer<Throwable> failed) {
    var local = new NodeState(tables, Clock.SYSTEM);
    var requests = new Requests();
    return new Store(
        node,
        local,
        requests,
        new LocalOrder(node, local, requests, reserveBytes),
        Bus.NONE,
        null,
        null,
        new StoreHealth(),
        failed);
  }

  /// Opens the store of an embedded node that brings its own log, as tests do. It has neither
  /// checkpoints nor peers. To start a node of a real cluster, call [ClusterNode#open]. Returns
  /// when the node has caught up with the others, which needs a majority.
  ///
  /// @param tables are closed with the store
  /// @param log opens the log
  /// @param failed called if the applier has failed. The node must then stop
  public static Store ofCluster(
      String node, Tables tables, ReplicatedLog.Source log, Consumer<Throwable> failed)
      throws InterruptedException {
    var local = new NodeState(tables, Clock.SYSTEM);
    var requests = new Requests();
    var order =
        new ReplicatedOrder(
            node,
            new EntryApplier(local, ReplicatedLog.Position.NONE, null, -1),
            requests,
            log,
            null,
            null,
            null,
            0);
    order.join();
    return new Store(
        node, local, requests, order, log.bus(), null, null, new StoreHealth(), failed);
  }

  /// Starts to apply commands.
  ///
  /// @param limits the limits in the configuration
  /// @param effects called by this method, and later on the applier's thread
  public void start(StoreLimits limits, Effects effects) {
    prepare(limits, effects);
    requests.arriveAt(applier);
    applier.start();
    if (durable) {
      scrubber.start();
    }
  }

  /// [#start] without the thread, for a caller that takes the steps of the order itself.
  void prepare(StoreLimits limits, Effects effects) {
    own.effects.begin(effects);
    order.begin(control == null ? limits : control.limits().begin(limits));
  }

  /// The limits that hold. In a cluster, the configuration of this node may have others. Any
  /// thread.
  public StoreLimits limits() {
    return own.state.limits();
  }

  /// Tells the other nodes of a cluster that the configuration of this one has changed. Any thread.
  public void wantLimits(StoreLimits limits) {
    if (control != null) {
      control.limits().want(limits);
    }
  }

  /// Creates the lane of a loop.
  ///
  /// @param loop runs the answers
  public Lane lane(Executor loop) {
    return requests.lane(loop);
  }

  /// Whether the store has a session or a will for this client ID. Any thread.
  public boolean hasSession(String clientId) {
    return own.state.hasSession(clientId);
  }

  /// Whether the client has a session that outlives its connection. Any thread.
  public boolean isPersistent(String clientId) {
    return own.state.isPersistent(clientId);
  }

  /// The node that has claimed the session of a client; null: none. Any thread.
  public @Nullable String ownerOf(String clientId) {
    return own.state.ownerOf(clientId);
  }

  /// The subscriptions of persistent sessions. Any thread.
  public DurableSubscriptions durable() {
    return own.state.durable();
  }

  /// Whether data is synced to the disk of this node before an outcome is returned. Any thread.
  public boolean isDurable() {
    return durable;
  }

  /// How long a command has been waiting for a majority of the cluster. 0 if none waits, and on a
  /// single node. Any thread.
  public long silentMillis() {
    return order.silentMillis();
  }

  /// Whether this node is part of a cluster. Any thread.
  public boolean isShared() {
    return order.isShared();
  }

  /// Whether data is synced to the disks of several machines before an outcome is returned. In a
  /// cluster with an external log, that depends on its server. Any thread.
  public boolean isReplicated() {
    return order.isReplicated();
  }

  /// The cluster, as this node sees it. Null on a single node. Any thread.
  public @Nullable ClusterView cluster() {
    return order.cluster();
  }

  /// Whether this node does what only one node of a cluster does. Any thread.
  public boolean leads() {
    ClusterView cluster = cluster();
    return cluster == null || node.equals(cluster.leader());
  }

  /// Whether commands can be applied now. In a cluster, this needs a majority of the nodes, or the
  /// server of an external log. Any thread.
  public boolean hasQuorum() {
    ClusterView cluster = cluster();
    return cluster == null || cluster.hasQuorum();
  }

  /// Asks another node about itself. Any thread that may wait for a second.
  ///
  /// @return empty if the node has not joined the cluster yet
  /// @throws IOException if it does not answer
  public String about(String other) throws IOException {
    if (peers == null) {
      throw new IOException("There is no connection to other nodes");
    }
    return peers.about(other);
  }

  /// Sets the answer to [#about] for the other nodes.
  public void tellAbout(Supplier<String> about) {
    if (peers != null) {
      peers.tellAbout(about);
    }
  }

  /// Copies files between the nodes. Null on a single node, and on a node that brings its own log.
  public @Nullable Transfers transfers() {
    return peers == null ? null : peers.transfers();
  }

  /// Changes the cluster. Null on a single node, and on a node that brings its own log.
  public @Nullable ClusterControl control() {
    return control;
  }

  /// Whether the features of this version are switched on. After an upgrade of a cluster, an
  /// operator does that. Any thread.
  public boolean isFinalized() {
    return format() == ClusterFormats.OWN.newest();
  }

  /// The cluster format whose features are switched on. Any thread.
  public int format() {
    return control == null ? ClusterFormats.OWN.newest() : control.format();
  }

  /// Whether a load balancer should give this node clients. Any thread.
  public boolean takesClients() {
    ClusterView cluster = cluster();
    return !isDraining() && (cluster == null || !(cluster.isCutOff() || cluster.isBehind()));
  }

  /// Whether this node sends its clients to the other nodes. Any thread.
  public boolean isDraining() {
    return control != null && control.isDraining();
  }

  /// The links to the other nodes. A single node has none.
  public Bus bus() {
    return bus;
  }

  /// Any thread.
  public Users users() {
    return own.state.users();
  }

  /// What the API stores, for example accounts and bans. Any thread.
  public Documents documents() {
    return own.state.documents();
  }

  /// The [Generation] of this installation. Any thread.
  public int generation() {
    return Generation.of(documents());
  }

  /// Whether it has no documents besides the members of its cluster and its generation. Any thread.
  ///
  /// @deprecated use [#generation] to recognize a new installation
  @Deprecated
  public boolean hasNoSettings() {
    return Set.of(KnownMembers.COLLECTION, Generation.COLLECTION)
        .containsAll(documents().collections());
  }

  /// The client IDs for which the store has a session or a will, in no particular order. Any
  /// thread.
  public Set<String> clientIds() {
    return own.state.clientIds();
  }

  /// Any thread.
  public Streams streams() {
    return own.state.streams();
  }

  /// Any thread.
  public Births births() {
    return own.state.births();
  }

  /// The streams that clients can replay. Any thread.
  public Streams replayStreams() {
    return own.state.replayStreams();
  }

  public StateSizes sizes() {
    return own.state.sizes();
  }

  /// Sets how long a single node can leave writes unsynced if no client is waiting for them. This
  /// has no effect in a cluster. Any thread.
  public void setSyncInterval(Duration interval) {
    own.syncSchedule.setInterval(interval);
  }

  /// How long a message in a stream can wait for its sync. Zero if the wait is too short to matter,
  /// as in a cluster. Any thread.
  public Duration syncDelay() {
    Duration interval = own.syncSchedule.interval();
    return isShared() || interval.compareTo(SyncSchedule.SHORTEST) <= 0 ? Duration.ZERO : interval;
  }

  /// Any thread.
  public SyncTimes syncs() {
    return own.syncs;
  }

  /// Any thread.
  public Replication replication() {
    return own.replication;
  }

  /// Keeps the earlier contents of documents out of a later [#checkpoint]. Any thread.
  public void purgeDocuments() {
    Documents.purge(own.tables);
  }

  /// Copies the store while it is in use, and verifies the copy. Any thread. This takes as long as
  /// the disk needs to read the whole store.
  ///
  /// @param into a folder that does not exist yet, on the same disk
  /// @throws StoreException also if the store is damaged
  public void checkpoint(Path into) {
    try {
      own.tables.checkpoint(into);
      verifyCheckpoint(into);
    } catch (StoreException e) {
      if (e.isDamage()) {
        health.onDamage(e);
      }
      throw e;
    }
  }

  private void verifyCheckpoint(Path copy) {
    try {
      own.tables.verifyCheckpoint(copy);
    } catch (StoreException e) {
      own.tables.verify(); // its error names the original file, which the operator can find
      throw e;
    }
  }

  /// Any thread.
  public StoreHealth health() {
    return health;
  }

  /// What is wrong with the members of the cluster, including this node. Empty on a single node.
  /// Any thread.
  public List<NodeProblem> nodeProblems() {
    return control == null ? List.of() : control.problems();
  }

  /// Whether a lane has flushed a message that this node has not applied yet. Any thread.
  public boolean hasWaitingMessages() {
    return requests.hasWaitingMessages();
  }

  /// Whether messages are refused because the disk is nearly full. Any thread.
  public boolean isDiskFull() {
    return order.isDiskFull();
  }

  /// Whether that is only because of another node. Any thread.
  public boolean isDiskFullElsewhere() {
    return order.isDiskFull() && !order.space().isFull();
  }

  /// How much more the disk of this node can take before messages are refused. Any thread.
  public long spareBytes() {
    return order.space().spareBytes();
  }

  /// The clock for all expiries, in milliseconds. It starts with the system time, but does not
  /// change if the system clock is set, so convert it with [#calendar] for users. Any thread.
  public long logTimeMillis() {
    return own.logTimeMillis();
  }

  /// Converts between log time and the times that users see and enter. Any thread.
  public CalendarTime calendar() {
    return calendar;
  }

  /// The name of this node.
  public String node() {
    return node;
  }

  public long incarnation() {
    return order.incarnation();
  }

  /// Applies everything that was submitted, then stops. After this call, nothing may be submitted.
  @Override
  public void close() {
    scrubber.close();
    closing = true;
    requests.wake();
    try {
      applier.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    bus.close();
    order.close();
    own.state.close();
  }
}
