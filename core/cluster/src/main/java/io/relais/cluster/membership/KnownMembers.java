package io.relais.cluster.membership;

import io.relais.cluster.log.LogException;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.peer.Roster;
import io.relais.storage.Command;
import io.relais.storage.Documents;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What this node knows about the members of its cluster. The node learns of changes from the log
/// and from other nodes, and keeps the newest version of the member list, the [Roster], in its
/// [Membership].
///
/// The store keeps each version of the member list as a separate record. Only one change can create
/// the next version, so concurrent changes cannot overwrite each other.
///
/// Owner: any thread. Changes are made while holding this object's monitor.
public final class KnownMembers {
  private static final Logger LOG = LoggerFactory.getLogger(KnownMembers.class);
  public static final String COLLECTION = "members";

  /// Persists the membership across restarts.
  public interface Storage {
    void write(Membership next) throws IOException;

    /// Makes the next start read all table files, and compare their checksums.
    default void requestVerification() throws IOException {}
  }

  private final ClusterSettings settings;
  private final Storage storage;
  private final Consumer<Throwable> failed;
  private volatile boolean isRemoved;
  private volatile @Nullable Membership membership; // null until this node has a cluster
  private Consumer<Roster> listener = unused -> {};

  /// @throws IOException if the data directory does not match the configuration
  public KnownMembers(
      ClusterSettings settings,
      @Nullable Membership stored,
      Storage storage,
      Consumer<Throwable> failed)
      throws IOException {
    this.settings = settings;
    this.storage = storage;
    this.failed = failed;
    if (stored != null) {
      stored.check(settings);
    }
    this.membership = stored;
  }

  /// Sets the listener that receives the member list now, and after each change.
  public synchronized void setListener(Consumer<Roster> next) {
    listener = next;
    next.accept(roster());
  }

  /// Returns the membership, or null if this node has not found its cluster yet.
  public @Nullable Membership membership() {
    return membership;
  }

  /// Returns the current member list, or the configured nodes if this node has no cluster yet.
  public Roster roster() {
    Membership current = membership;
    return current == null ? settings.configured() : current.roster();
  }

  public boolean isRemoved() {
    return isRemoved;
  }

  public synchronized void forget() {
    membership = null;
    listener.accept(roster());
  }

  public synchronized void set(Membership next) throws IOException {
    storage.write(next);
    membership = next;
    listener.accept(next.roster());
  }

  /// Persists the node's new membership phase, unless the node was removed.
  public synchronized void enter(Phase phase) throws IOException {
    if (!isRemoved()) {
      set(Objects.requireNonNull(membership).in(phase));
    }
  }

  /// Prepares the next start of a node that exits because of a store failure. After corruption, the
  /// node's data is marked as damaged, so that the next start replaces it. After a read error, the
  /// data is not marked, because the error may be temporary, and may affect all nodes.
  ///
  /// @return a message that explains why the node exits
  public String onDamage(StoreException damage) {
    if (!damage.isReadError()) {
      markAsDiffering();
      return "The store is damaged. %s. Check the disk. At its next start, this node copies the data from the other nodes"
          .formatted(damage.getMessage());
    }
    try {
      storage.requestVerification();
    } catch (IOException e) {
      LOG.error(
          "This node could not record the read error, so it may fail again after its next start",
          e);
    }
    return "The disk has failed a read. %s. Check the disk. At its next start, this node verifies its data"
        .formatted(damage.getMessage());
  }

  /// Makes the next start replace this node's data with a copy from the other nodes.
  public void markAsDiffering() {
    try {
      enter(Phase.DIFFERING);
    } catch (IOException e) {
      LOG.error(
          "This node could not mark its data as invalid. Move its data directory away before it starts again",
          e);
    }
  }

  /// Adopts a member list of this cluster, if it is newer than the known list.
  public synchronized void learn(Roster roster) {
    Membership current = membership;
    if (current == null || isRemoved() || roster.version() <= current.roster().version()) {
      return;
    }
    Membership next = current.with(roster);
    try {
      set(next);
    } catch (IOException e) {
      failed.accept(new LogException("The members of the cluster cannot be stored: " + e, e));
      return;
    }
    if (roster.format() == current.roster().format()) {
      LOG.info("The members of the cluster are now {}", roster);
    } else {
      LOG.info("The cluster now uses format {}. Its members are {}", roster.format(), roster);
    }
    if (next.phase() == Phase.REMOVED) {
      isRemoved = true;
    }
  }

  /// Adopts the newest member list in the store.
  public void learn(Documents documents) {
    Map.Entry<String, String> newest =
        documents.all(COLLECTION).subMap(id(0), true, id(Long.MAX_VALUE), true).lastEntry();
    if (newest != null) {
      learn(Roster.decode(newest.getValue()));
    }
  }

  /// Returns the command that stores a member list. The command has no effect if a list with that
  /// version already exists.
  public Command change(Roster next) {
    return new Command.PutDocument(COLLECTION, id(next.version()), true, next.encode());
  }

  /// Whether this node's configured address differs from its address in the cluster's member list.
  public boolean hasMoved() {
    Roster.Seat seat = roster().seats().get(settings.node());
    return seat != null && !isRemoved() && !seat.isAt(settings.address());
  }

  /// Returns the command that stores this node's address in the cluster's member list.
  public Command storeAddress() {
    return change(roster().withMoved(settings.node(), settings.address()));
  }

  public static boolean isChange(Command command) {
    return command instanceof Command.PutDocument put && put.collection().equals(COLLECTION);
  }

  /// Returns the ID under which a version of the member list is stored. The ID includes the cluster
  /// ID, because a restored backup contains the member lists of another cluster.
  private String id(long version) {
    return "%s/%019d".formatted(Objects.requireNonNull(membership).cluster(), version);
  }
}
