package io.relais.cluster;

import io.relais.cluster.health.NodeProblem;
import io.relais.cluster.health.Scrubber;
import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.ordering.ClusterView;
import io.relais.cluster.ordering.Lane;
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
import io.relais.cluster.state.Replication;
import io.relais.cluster.state.SyncSchedule;
import io.relais.cluster.state.SyncTimes;
import io.relais.cluster.time.CalendarTime;
import io.relais.runtime.Clock;
import io.relais.storage.Births;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Documents;
import io.relais.storage.DurableSubscriptions;
import io.relais.storage.Effects;
import io.relais.storage.SessionRights;
import io.relais.storage.SessionUser;
import io.relais.storage.SetAsideLists;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The broker's interface to all data that survives a restart. The broker submits commands and
/// queries. A single thread, called the applier, changes the data by applying the commands. An
/// [Order] decides in which order they are applied.
///
/// Owner: the caller that opened the store, which must also close it.
public final class Store implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Store.class);

  /// The reason that is given when a feature is refused because an upgrade is not finalized, see
  /// [#isFinalized].
  public static final String NOT_FINALIZED = Order.NOT_FINALIZED;

  /// How long this node's commands may wait for the cluster's log before the node refuses new
  /// clients.
  public static final long SILENCE_MILLIS_MAX = Order.SILENCE_MILLIS_MAX;

  private final String node;
  private final NodeState local;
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
    this.local = local;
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

  /// Opens the store of a single node. Restores the stored data, and marks the sessions that had a
  /// connection when the node last stopped as disconnected. Commands wait until [#start] is called.
  ///
  /// @param tables closed with the store
  /// @param reserveBytes how much disk space must stay free. If less is free, messages are refused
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

  /// Opens the store of an embedded node that supplies its own replicated log, as tests do. Such a
  /// store has neither checkpoints nor peers. To start a node of a real cluster, call
  /// [ClusterNode#open]. Returns when the node has caught up with the other nodes, which requires a
  /// majority.
  ///
  /// @param tables closed with the store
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

  /// Starts applying commands.
  ///
  /// @param limits the limits in the configuration
  /// @param effects receives the actions that must follow a command, such as publishing a will. It
  ///   is first called during this call, and later on the applier
  public void start(StoreLimits limits, Effects effects) {
    prepare(limits, effects);
    requests.setApplier(applier);
    applier.start();
    if (durable) {
      scrubber.start();
    }
  }

  /// Like [#start], but does not start the applier. For callers that apply commands on their own
  /// thread, by calling the `step` method of the [Order].
  void prepare(StoreLimits limits, Effects effects) {
    local.effects.begin(effects);
    order.begin(control == null ? limits : control.limits().begin(limits));
  }

  /// Returns the limits that currently apply. In a cluster, they may differ from this node's
  /// configuration. May be called from any thread.
  public StoreLimits limits() {
    return local.state.limits();
  }

  /// See [State#limitHeap].
  public void limitHeap(LongSupplier bytesLeft, long reserveBytes) {
    local.state.limitHeap(bytesLeft, reserveBytes);
  }

  /// Whether the heap for sessions has room for more sessions and subscriptions. Commands check
  /// only a part of that heap. May be called from any thread.
  public boolean hasHeapForSessions() {
    return sizes().wholeHeapBytes() < limits().heapBytes();
  }

  /// Announces to the other cluster nodes that this node's configured limits have changed. May be
  /// called from any thread.
  public void wantLimits(StoreLimits limits) {
    if (control != null) {
      control.limits().setDesiredLimits(limits);
    }
  }

  /// Creates the channel through which one event loop submits commands and reads to the store.
  ///
  /// @param loop the executor that runs the callbacks for outcomes and read results
  public Lane lane(Executor loop) {
    return requests.lane(loop);
  }

  /// Whether the store has a session or a will for this client ID. May be called from any thread.
  public boolean hasSession(String clientId) {
    return local.state.hasSession(clientId);
  }

  /// Whether the client has a session that outlives its connection. May be called from any thread.
  public boolean isPersistent(String clientId) {
    return local.state.isPersistent(clientId);
  }

  /// Returns the node whose connection currently owns a client's session, or null if there is none.
  /// May be called from any thread.
  public @Nullable String ownerOf(String clientId) {
    return local.state.ownerOf(clientId);
  }

  /// Returns the user who owns a client's session or is connected to it, or null if there is none.
  /// May be called from any thread.
  public @Nullable SessionUser userOf(String clientId) {
    return local.state.userOf(clientId);
  }

  /// Returns what the store knows about the topics that a session's client may read. May be called
  /// from any thread.
  public SessionRights rightsOf(String clientId) {
    return local.state.rightsOf(clientId);
  }

  /// Whether a queue may have expired or unreadable messages. May be called from any thread.
  public boolean isSweepDue() {
    return local.state.sweepDueMillis() <= logTimeMillis();
  }

  /// Returns the subscriptions of persistent sessions. May be called from any thread.
  public DurableSubscriptions durable() {
    return local.state.durable();
  }

  /// Whether data is synced to this node's disk before a command's result is returned. May be
  /// called from any thread.
  public boolean isDurable() {
    return durable;
  }

  /// Returns how long a command has been waiting for a majority of the cluster. Returns 0 if no
  /// command is waiting, and always on a single node. May be called from any thread.
  public long silentMillis() {
    return order.silentMillis();
  }

  /// Whether this node is part of a cluster. May be called from any thread.
  public boolean isShared() {
    return order.isShared();
  }

  /// Whether data is synced to the disks of several machines before a command's result is returned.
  /// If an external server stores the cluster's log, this depends on that server. May be called
  /// from any thread.
  public boolean isReplicated() {
    return order.isReplicated();
  }

  /// Returns the cluster as this node sees it, or null on a single node. May be called from any
  /// thread.
  public @Nullable ClusterView cluster() {
    return order.cluster();
  }

  /// Whether this node is the leader or a single node, and so performs the work that only one node
  /// of a cluster may do. May be called from any thread.
  public boolean leads() {
    ClusterView cluster = cluster();
    return cluster == null || node.equals(cluster.leader());
  }

  /// Whether commands can be applied now. In a cluster, this requires a majority of the nodes, or
  /// the server of an external log. May be called from any thread.
  public boolean hasQuorum() {
    ClusterView cluster = cluster();
    return cluster == null || cluster.hasQuorum();
  }

  /// Requests another node's status report, which that node supplies through [#tellAbout]. May be
  /// called from any thread, but may block for a second.
  ///
  /// @return the report, or an empty string if the node has not joined the cluster yet
  /// @throws IOException if the node does not respond
  public String about(String other) throws IOException {
    if (peers == null) {
      throw new IOException("There is no connection to other nodes");
    }
    return peers.about(other);
  }

  /// Sets the supplier of this node's status report, which other nodes request with [#about].
  public void tellAbout(Supplier<String> about) {
    if (peers != null) {
      peers.setAbout(about);
    }
  }

  /// Returns the service that copies files between the nodes. Returns null on a single node, and
  /// for a store that was opened with [#ofCluster], which has no peers.
  public @Nullable Transfers transfers() {
    return peers == null ? null : peers.transfers();
  }

  /// Whether a member of the cluster is this node, or responded to its last check.
  public boolean isUp(String member) {
    return peers == null || member.equals(node()) || peers.transfers().isReachable(member);
  }

  /// Whether this node acts for an entry of the configuration. That is the leader or, if the leader
  /// lacks the entry, the first running node that has it.
  ///
  /// @param configuring the [#requester] of each node that has the entry
  public boolean isInCharge(Set<String> configuring) {
    ClusterView cluster = cluster();
    return cluster == null || cluster.isInCharge(node(), configuring, this::isUp);
  }

  /// Returns the operations that change the cluster. Returns null on a single node, and for a store
  /// that was opened with [#ofCluster], which has no peers.
  public @Nullable ClusterControl control() {
    return control;
  }

  /// Returns the version of the data format that all nodes currently write, which determines the
  /// features that are enabled. May be called from any thread.
  public int format() {
    return control == null ? ClusterFormats.OWN.newest() : control.format();
  }

  /// Whether a load balancer should send clients to this node. May be called from any thread.
  public boolean takesClients() {
    ClusterView cluster = cluster();
    return !isDraining() && (cluster == null || !(cluster.isCutOff() || cluster.isBehind()));
  }

  /// Whether a node that this node can reach accepts clients, and follows a leader that has
  /// committed more than this node knows. May be called from any thread.
  public boolean reachesWorkingNode() {
    ClusterView cluster = cluster();
    return peers != null
        && cluster != null
        && peers.present().values().stream()
            .anyMatch(
                other ->
                    other.isHealthy() && other.isServing() && other.applied() > cluster.applied());
  }

  /// Whether this node sends its clients to the other nodes. May be called from any thread.
  public boolean isDraining() {
    return control != null && control.isDraining();
  }

  /// The links to the other nodes. A single node has none.
  public Bus bus() {
    return bus;
  }

  /// Returns the stored users. May be called from any thread.
  public Users users() {
    return local.state.users();
  }

  /// Returns the documents that the API stores, for example accounts and bans. May be called from
  /// any thread.
  public Documents documents() {
    return local.state.documents();
  }

  /// Returns the number that tells which release created this installation, see [Generation]. May
  /// be called from any thread.
  public int generation() {
    return Generation.of(documents());
  }

  /// Returns the client IDs for which the store has a session or a will, in no particular order.
  /// May be called from any thread.
  public Set<String> clientIds() {
    return local.state.clientIds();
  }

  /// Returns the ordered lists of stored messages that sinks read. May be called from any thread.
  public Streams streams() {
    return local.state.streams();
  }

  /// Returns the metric definitions from the birth messages of Sparkplug devices. May be called
  /// from any thread.
  public Births births() {
    return local.state.births();
  }

  /// Returns the ordered lists of stored messages that clients can read with a `$replay`
  /// subscription. May be called from any thread.
  public Streams replayStreams() {
    return local.state.replayStreams();
  }

  /// Returns the messages that sinks, bridges and webhooks have set aside. May be called from any
  /// thread.
  public SetAsideLists setAside() {
    return local.state.setAside();
  }

  public StateSizes sizes() {
    return local.state.sizes();
  }

  /// Sets how long a single node can leave writes unsynced if no client is waiting for them. This
  /// has no effect in a cluster. May be called from any thread.
  public void setSyncInterval(Duration interval) {
    local.syncSchedule.setInterval(interval);
  }

  /// Returns how long a message that is stored for sinks or replay may have to wait for its disk
  /// sync, or zero if the wait is too short to matter, as in a cluster. May be called from any
  /// thread.
  public Duration syncDelay() {
    Duration interval = local.syncSchedule.interval();
    return isShared() || interval.compareTo(SyncSchedule.SHORTEST) <= 0 ? Duration.ZERO : interval;
  }

  /// Returns the metrics of disk syncs. May be called from any thread.
  public SyncTimes syncs() {
    return local.syncs;
  }

  /// Returns the metrics of log replication. May be called from any thread.
  public Replication replication() {
    return local.replication;
  }

  /// Purges the old versions of accounts, API keys and other objects that the API stores, so that a
  /// later [#checkpoint] does not contain them. May be called from any thread.
  public void purgeDocuments() {
    Documents.purge(local.tables);
  }

  /// Copies the store while it is in use, and verifies the copy. May be called from any thread, and
  /// blocks for as long as it takes to read the whole store from disk.
  ///
  /// @param into a folder that does not exist yet, on the same disk as the store
  /// @throws StoreException if the copy fails, or if the store is damaged
  public void checkpoint(Path into) {
    try {
      local.tables.checkpoint(into);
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
      local.tables.verifyCheckpoint(copy);
    } catch (StoreException e) {
      // Verify the original tables too. If they are damaged, this throws an error that names the
      // original file rather than the copy, so that the operator can find it.
      local.tables.verify();
      throw e;
    }
  }

  /// Returns the tracker of known damage to this node's store. May be called from any thread.
  public StoreHealth health() {
    return health;
  }

  /// Returns the problems of the cluster's members, including this node. The list is empty on a
  /// single node. May be called from any thread.
  public List<NodeProblem> nodeProblems() {
    return control == null ? List.of() : control.problems();
  }

  /// Whether a loop has sent the store a message that this node has not applied yet. May be called
  /// from any thread.
  public boolean hasWaitingMessages() {
    return requests.hasWaitingMessages();
  }

  /// Whether messages are refused because the disk is nearly full. May be called from any thread.
  public boolean isDiskFull() {
    return order.isDiskFull();
  }

  /// Whether messages are refused only because another node's disk is nearly full. May be called
  /// from any thread.
  public boolean isDiskFullElsewhere() {
    return order.isDiskFull() && !order.space().isFull();
  }

  /// Returns how many more bytes this node's disk can take before messages are refused. May be
  /// called from any thread.
  public long spareBytes() {
    return order.space().spareBytes();
  }

  /// Returns the time on the store's clock in milliseconds. All expiry times use this clock. It
  /// starts at the system time, but does not jump when the system clock is set, so convert it with
  /// [#calendar] before showing it to users. May be called from any thread.
  public long logTimeMillis() {
    return local.logTimeMillis();
  }

  /// Returns the converter between the store's clock and the system clock, whose times users see
  /// and enter. May be called from any thread.
  public CalendarTime calendar() {
    return calendar;
  }

  /// The name of this node.
  public String node() {
    return node;
  }

  /// The name under which the store records what this node configures, such as queues and streams.
  /// It is empty outside a cluster, because a single node can be renamed.
  public String requester() {
    return isShared() ? node : "";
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
    local.state.close();
  }
}
