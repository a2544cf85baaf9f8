package io.relais.cluster;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.checkpoint.CheckpointStorage;
import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.ClusterAddresses;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.PeerChecks;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.state.EntryApplier;
import io.relais.cluster.state.NodeState;
import io.relais.runtime.Clock;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates the environment of a cluster node ([Machine]) without threads or files. Its
/// checkpoints are in-memory copies of the store's data.
///
/// Owner: the simulation's thread.
final class SimulatedMachine implements Machine, CheckpointStorage {
  private static final int READS_PER_DAMAGED_READ = 30;

  private final SimulatedDisk disk;
  private final SteppedStore.Surroundings surroundings;
  private final Clock clock;
  private final RandomGenerator random;
  private final StoreHealth health;
  private @Nullable EntryApplier entries;
  private @Nullable HeapTables pendingCheckpoint;
  private SimulatedDisk.@Nullable Checkpoint downloaded;

  SimulatedMachine(
      SimulatedDisk disk,
      SteppedStore.Surroundings surroundings,
      StoreHealth health,
      Clock clock,
      RandomGenerator random) {
    this.disk = disk;
    this.surroundings = surroundings;
    this.health = health;
    this.clock = clock;
    this.random = random;
  }

  /// Saves the position of the last applied log entry on the simulated disk. Applying an entry
  /// changes the data on that disk immediately, so call this after each simulation step to keep the
  /// position and the data consistent.
  void noteApplied() {
    if (entries != null) {
      disk.applied = entries.last();
    }
  }

  @Override
  public PeerView connect(Peers.Duties duties, ClusterAddresses addresses) {
    PeerChecks checks = surroundings.connect(duties);
    checks.whenFound(addresses::onFound);
    addresses.setListener(checks::setMembers);
    return surroundings.peers();
  }

  @Override
  public boolean hasTables() {
    return !disk.applied.equals(Position.NONE);
  }

  @Override
  public void prepare(Membership found, boolean hasData) {
    if (hasData) {
      throw new IllegalStateException("The data of a member counts as that of a single node");
    }
    if (found.phase() == Membership.Phase.CREATING
        && (disk.hasDataSetAside || disk.membership != null)) {
      throw new IllegalStateException("A former member creates a second cluster");
    }
  }

  @Override
  public void setDataAside() {
    entries = null;
    disk.setDataAside();
  }

  @Override
  public boolean hasDataSetAside() {
    return disk.hasDataSetAside;
  }

  @Override
  public void deleteDataSetAside(UUID cluster) {
    disk.hasDataSetAside = false;
  }

  @Override
  public EntryApplier openData(Membership membership) {
    // A checkpoint that is newer than the store's data was downloaded from another node, so it
    // replaces that data.
    if (disk.checkpoint.at().index() > disk.applied.index()) {
      disk.tables = SimulatedDisk.copyOf(disk.checkpoint.tables());
      disk.applied = disk.checkpoint.at();
    }
    entries = null;
    var opened = new EntryApplier(new NodeState(new DiskTables(), clock), disk.applied, null, -1);
    opened.milestones.add(disk.terms);
    disk.checkpoint = new SimulatedDisk.Checkpoint(disk.applied, SimulatedDisk.copyOf(disk.tables));
    entries = opened;
    return opened;
  }

  @Override
  // Nothing to do, because `accept` has already emptied the log.
  public void useDownloadedCheckpoint() {}

  @Override
  public void storeTerms(List<Milestone> starts) {
    disk.terms = starts;
  }

  @Override
  public CheckpointStorage checkpoints() {
    return this;
  }

  @Override
  public ReplicatedLog openLog(Membership membership, ReplicatedLog.Replica replica) {
    return surroundings.openLog(replica, membership.phase() == Membership.Phase.CREATING);
  }

  @Override
  public ExecutorService newThread(String name) {
    return new SameThread();
  }

  @Override
  public CompletableFuture<Boolean> inBackground(BooleanSupplier request) {
    var response = new CompletableFuture<Boolean>();
    surroundings.afterLatency(() -> response.complete(request.getAsBoolean()));
    return response;
  }

  @Override
  public void pause(long nanos) {
    surroundings.pause(TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  @Override
  public Duration entryWait() {
    return Duration.ZERO;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  // ---- checkpoints

  @Override
  public Position newest() {
    return disk.checkpoint.at();
  }

  @Override
  public void begin(Tables tables) {
    pendingCheckpoint = SimulatedDisk.copyOf(disk.tables);
  }

  @Override
  public void finish(Position at) {
    disk.checkpoint = new SimulatedDisk.Checkpoint(at, requireNonNull(pendingCheckpoint));
  }

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void release() {}

  @Override
  public String download(String from, Position after) throws IOException {
    SimulatedMachine source = surroundings.reach(from).machine;
    if (source.newest().index() <= after.index()) {
      return "";
    }
    if (source.disk.isDamaged) {
      source.health.onDamage(damage());
      throw new DamagedCopyException(from, damage());
    }
    downloaded = source.disk.checkpoint;
    return source.newest().toString();
  }

  @Override
  public void accept(String name) {
    disk.checkpoint = requireNonNull(downloaded);
    disk.logEnd = newest().index();
    disk.logStart = disk.logEnd + 1;
  }

  private static StoreException damage() {
    return StoreException.damage("A block has a wrong checksum", null);
  }

  /// The store's key-value storage on the simulated disk. It can simulate damaged data and a full
  /// disk.
  private final class DiskTables implements Tables {
    private final HeapTables tables = disk.tables;

    @Override
    public boolean isDurable() {
      return false;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      if (disk.isDamaged && random.nextInt(READS_PER_DAMAGED_READ) == 0) {
        throw damage();
      }
      return tables.get(key);
    }

    @Override
    public Cursor cursor(byte[] from, byte[] below) {
      return tables.cursor(from, below);
    }

    @Override
    public void write(Writes writes, boolean sync) {
      tables.write(writes, sync);
    }

    @Override
    public long usableBytes() {
      return disk.isFull ? SteppedStore.RESERVE_BYTES * 9 / 10 : Long.MAX_VALUE;
    }

    @Override
    public void reclaim() {}

    @Override
    public void checkpoint(Path into) {
      throw new UnsupportedOperationException("The simulation has no files");
    }

    @Override
    public void scrub(LongPredicate afterFile) {
      if (disk.isDamaged) {
        throw damage();
      }
    }

    @Override
    public void close() {}
  }

  private static final class SameThread extends AbstractExecutorService {
    private boolean isShutdown;

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void shutdown() {
      isShutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
      shutdown();
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return isShutdown;
    }

    @Override
    public boolean isTerminated() {
      return isShutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return isShutdown;
    }
  }
}
