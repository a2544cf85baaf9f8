package io.relais.cluster;

import io.relais.cluster.checkpoint.CheckpointStorage;
import io.relais.cluster.checkpoint.CheckpointTransfer;
import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.LogServer;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.ClusterAddresses;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.HostResolver;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.startup.ClusterHints;
import io.relais.cluster.startup.DataInspection;
import io.relais.cluster.startup.Engines;
import io.relais.cluster.startup.ExternalStart;
import io.relais.cluster.startup.MembershipFiles;
import io.relais.cluster.startup.NodeFiles;
import io.relais.cluster.startup.Recovery;
import io.relais.cluster.startup.StartAgainException;
import io.relais.cluster.startup.StartWatch;
import io.relais.cluster.startup.Verdict;
import io.relais.cluster.state.EntryApplier;
import io.relais.runtime.Clock;
import io.relais.runtime.Threads;
import io.relais.storage.table.TableEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a cluster node, and opens the shared store. Provides a [ClusterMember] with real files,
/// connections and threads. If an external server stores the replicated log, [ExternalStart] finds
/// the data to start from.
///
/// Owner: the thread that starts the node.
public final class ClusterNode {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

  /// How many times the startup retries the data inspection after a read error, at intervals of one
  /// second.
  private static final int READ_RETRIES = 10;

  private final Clock clock = Clock.SYSTEM;
  private final ClusterSettings settings;
  private final Consensus consensus;
  private final Consumer<Throwable> failed;
  private final KnownMembers members;
  private final NodeFiles data;
  private final Verdict verdict;
  private final ClusterHints hints;
  private final StoreHealth health = new StoreHealth();
  private @Nullable Connections connections; // null until the ClusterMember is created

  /// The objects through which this node communicates with the other nodes.
  ///
  /// @param external the startup support for an external log, or null if the nodes keep the log
  ///   themselves
  private record Connections(
      Peers peers,
      ClusterAddresses addresses,
      CheckpointTransfer transfer,
      @Nullable ExternalStart external) {}

  private ClusterNode(
      ClusterSettings settings, Engines engines, Verdict verdict, Consumer<Throwable> failed)
      throws IOException {
    this.settings = settings;
    this.consensus = engines.consensus();
    this.failed = failed;
    this.verdict = verdict;
    var storage = new MembershipFiles(settings.data());
    Membership membership = verdict.membership();
    this.members = new KnownMembers(settings, membership, storage, failed);
    requireUsable(verdict);
    if (membership != null) {
      storage.write(membership); // restores a membership file that is missing or corrupt
    }
    this.data = new NodeFiles(settings.data(), engines);
    data.follow(verdict);
    this.hints = new ClusterHints(settings.data());
  }

  /// Opens the store. Returns when this node has caught up with the other nodes, which requires a
  /// majority.
  ///
  /// @param failed called if the node must stop, for example with `NodeRemovedException`
  /// @throws IOException if this node cannot be part of the cluster. The message says why
  public static Store open(ClusterSettings settings, Engines engines, Consumer<Throwable> failed)
      throws IOException, InterruptedException {
    Recovery.finish(settings.data());
    while (true) {
      try {
        return new ClusterNode(settings, engines, inspect(settings, engines), failed).open();
      } catch (StartAgainException e) {
        LOG.info(e.getMessage());
        // clear the interrupt with which StartWatch aborted the last attempt
        var unused = Thread.interrupted();
      }
    }
  }

  private static Verdict inspect(ClusterSettings settings, Engines engines)
      throws InterruptedException {
    Verdict verdict = DataInspection.inspect(settings.data(), engines, settings.log() != null);
    for (int retry = 0; retry < READ_RETRIES && verdict.isReadError(); retry++) {
      LOG.warn("{}. Trying again", verdict.reason());
      TimeUnit.SECONDS.sleep(1);
      verdict = DataInspection.inspect(settings.data(), engines, settings.log() != null);
    }
    return verdict;
  }

  private static void requireUsable(Verdict verdict) throws IOException {
    if (verdict.kind() == Verdict.Kind.UNUSABLE) {
      throw new IOException(verdict.reason());
    }
  }

  private Store open() throws IOException, InterruptedException {
    var member = new ClusterMember(settings, members, verdict, new RealMachine(), health, clock);
    Peers peers = connections().peers;
    ExternalStart external = connections().external;
    var watch =
        new StartWatch(
            settings, () -> member.situation(external == null ? null : external.waitsFor()), clock);
    try {
      ClusterMember.Open open = start(member);
      Thread.ofPlatform().daemon().name("relais-health").start(() -> watchHealth(member, peers));
      return new Store(
          settings.node(),
          open.state(),
          open.requests(),
          open.order(),
          peers.bus(),
          peers,
          open.control(),
          health,
          failed);
    } catch (IOException | InterruptedException | RuntimeException e) {
      member.abandon();
      peers.close();
      IOException refusal = watch.end();
      if (refusal != null) {
        throw refusal;
      }
      throw e;
    } finally {
      watch.end();
    }
  }

  private static ClusterMember.Open start(ClusterMember member)
      throws IOException, InterruptedException {
    ClusterMember.Open open = null;
    while (open == null) {
      TimeUnit.NANOSECONDS.sleep(member.startStep().toNanos());
      open = member.started();
    }
    return open;
  }

  private void watchHealth(ClusterMember member, Peers peers) {
    try {
      while (!peers.isClosed()) {
        member.watch();
        LockSupport.parkNanos(ClusterMember.WATCH_PERIOD.toNanos());
      }
    } catch (IOException | RuntimeException e) {
      if (peers.isClosed()) {
        LOG.debug("The node closed during a health check", e);
      } else {
        failed.accept(e);
      }
    }
  }

  /// Checks that a standalone node is not started on the data of a cluster member. When it rejoined
  /// the cluster, the node would lose everything that it had acknowledged on its own.
  ///
  /// @throws IOException if the data directory belongs to a cluster, or is damaged
  public static void requireSingle(Path data, TableEngine engine) throws IOException {
    Recovery.finish(data);
    Verdict verdict = DataInspection.inspectSingle(data, engine);
    requireUsable(verdict);
    if (verdict.membership() != null) {
      throw new IOException(
          "The data directory %s belongs to a cluster, but cluster.members is not set. Set it as before. If the other nodes are lost forever, run `relais cluster recover` with this configuration: the node then continues alone with its own data"
              .formatted(data.toAbsolutePath().normalize()));
    }
  }

  private Connections connections() {
    return Objects.requireNonNull(connections);
  }

  private final class RealMachine implements Machine {
    private final RandomGenerator random = new SecureRandom();
    // whether a checkpoint was found to start from. The external log server must still have the
    // last log entry that the checkpoint includes
    private boolean hasFoundCheckpoint;

    @Override
    public PeerView connect(Peers.Duties duties, ClusterAddresses addresses) throws IOException {
      var resolver =
          new HostResolver(
              HostResolver::lookUpInSystem, hints.readAddresses(), hints::writeAddresses, clock);
      var peers =
          new Peers(
              settings.node(), settings.bind(), addresses.all(), settings.tls(), duties, resolver);
      peers.whenFound(addresses::onFound);
      var transfer = new CheckpointTransfer(data.checkpoints, peers.transfers(), health, clock);
      LogServer server = settings.log();
      ExternalStart external =
          server == null
              ? null
              : new ExternalStart(
                  settings, server, data.checkpoints, transfer, peers, data.logFolder, clock);
      connections = new Connections(peers, addresses, transfer, external);
      addresses.setListener(peers::setMembers);
      settings.configured().addresses().forEach(peers::addFallbackAddress);
      return peers;
    }

    @Override
    public boolean hasTables() {
      return data.hasTables();
    }

    @Override
    public void prepare(Membership found, boolean hasData)
        throws IOException, InterruptedException {
      data.clear();
      if (found.phase() == Membership.Phase.CREATING) {
        ExternalStart external = connections().external;
        if (external != null) {
          data.makeFirstCheckpoint(external.begin(found.cluster()));
        } else if (hasData) {
          data.makeFirstCheckpoint(new Position(0, 0));
        }
        LOG.info("This node is creating the cluster, and the others will join it");
      }
    }

    @Override
    public void setDataAside() throws IOException {
      data.setDataAside();
      hasFoundCheckpoint = false;
    }

    @Override
    public boolean hasDataSetAside() {
      return data.hasDataSetAside();
    }

    @Override
    public void deleteDataSetAside(UUID cluster) throws IOException {
      data.deleteDataSetAside(cluster);
    }

    @Override
    public EntryApplier openData(Membership membership) throws IOException, InterruptedException {
      ExternalStart external = connections().external;
      if (external != null && !hasFoundCheckpoint) {
        external.findCheckpoint(membership.cluster());
        hasFoundCheckpoint = true;
      }
      EntryApplier entries = data.open(membership, clock);
      entries.milestones.add(hints.readTerms());
      return entries;
    }

    @Override
    public void useDownloadedCheckpoint() throws IOException {
      data.useDownloaded();
    }

    @Override
    public void storeTerms(List<Milestone> starts) {
      hints.writeTerms(starts);
    }

    @Override
    public CheckpointStorage checkpoints() {
      return connections().transfer;
    }

    @Override
    public ReplicatedLog openLog(Membership membership, ReplicatedLog.Replica replica) {
      Connections open = connections();
      if (open.external != null) {
        return open.external.open(membership.cluster(), members, replica, failed);
      }
      return consensus.open(
          new Consensus.Settings(
              membership.cluster(),
              settings.node(),
              data.logFolder,
              open.addresses::all,
              member -> members.roster().votes(member),
              membership.phase() == Membership.Phase.CREATING
                  ? List.of(settings.node())
                  : List.of(),
              settings.electionTimeout(),
              open.peers::sendEntry,
              open.peers.logLinks()),
          replica,
          failed);
    }

    @Override
    public ExecutorService newThread(String name) {
      return Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name(name).factory());
    }

    @Override
    public CompletableFuture<Boolean> inBackground(BooleanSupplier request) {
      return CompletableFuture.supplyAsync(
          request::getAsBoolean, Threads.light().name("relais-join")::start);
    }

    @Override
    public void pause(long nanos) {
      LockSupport.parkNanos(nanos);
    }

    @Override
    public Duration entryWait() {
      return Duration.ofMillis(10);
    }

    @Override
    public RandomGenerator random() {
      return random;
    }
  }
}
