package io.relais.cluster.startup;

import io.relais.cluster.checkpoint.Checkpoints;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.state.AppliedMark;
import io.relais.cluster.state.EntryApplier;
import io.relais.cluster.state.NodeState;
import io.relais.runtime.Clock;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.State;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tables, their checkpoints and the replicated log in the data directory of a cluster node.
/// Opening them brings the tables as far up to date as is possible without the other nodes.
///
/// Owner: the thread that starts the node.
public final class NodeFiles {
  private static final Logger LOG = LoggerFactory.getLogger(NodeFiles.class);
  static final String TABLES = "state";
  static final String LOG_FOLDER = "log";
  static final String CHECKPOINTS = "checkpoints";

  /// A marker file in the log folder, which a node creates when it exits after a read error. It
  /// makes the next start verify all table files.
  static final String VERIFY = "verify";

  /// Open tables, and the position of the last log entry that was applied to them.
  record Opened(Tables tables, Position at) {}

  final Path tables;
  public final Path logFolder;
  public final Checkpoints checkpoints;
  private final Path beforeRepair;
  private final Engines engines;

  public NodeFiles(Path data, Engines engines) throws IOException {
    this.tables = data.resolve(TABLES);
    this.logFolder = data.resolve(LOG_FOLDER);
    this.checkpoints = new Checkpoints(data.resolve(CHECKPOINTS), engines.tables());
    this.beforeRepair = data.resolve(DataDirectory.BEFORE_REPAIR);
    this.engines = engines;
  }

  public boolean hasTables() {
    return engines.tables().hasTables(tables);
  }

  boolean needsVerification() {
    return Files.exists(logFolder.resolve(VERIFY));
  }

  /// Prepares the files for the start, according to the result of the [DataInspection].
  public void follow(Verdict verdict) throws IOException {
    if (verdict.kind() == Verdict.Kind.REBUILD) {
      LOG.warn("This node continues from its last checkpoint: {}", verdict.reason());
      AppliedMark.delete(logFolder);
    }
    if (!verdict.needsCopy()) {
      Files.deleteIfExists(logFolder.resolve(VERIFY));
    }
  }

  /// Empties the log if a checkpoint downloaded from another node replaces its entries.
  public void useDownloaded() throws IOException {
    if (checkpoints.isNewestDownloaded()) {
      engines.consensus().empty(logFolder);
      checkpoints.useDownloaded();
    }
  }

  /// Opens the node's tables, and applies the committed entries of its local log. Afterwards, the
  /// tables are at the same log position as the newest checkpoint, and the log continues from
  /// there.
  public EntryApplier open(Membership membership, Clock clock) throws IOException {
    useDownloaded();
    // With an external log, do not resume from the existing tables. That log can lose entries, so
    // the node must start from a checkpoint whose last entry is known to be still in the log.
    boolean hasLog = membership.logType().equals(Presence.OWN_LOG);
    AppliedMark.Left lastRun = AppliedMark.read(logFolder);
    Opened opened = hasLog ? openIfCurrent(tables, lastRun) : null;
    if (opened == null) {
      // First delete the file that records the last applied log entry. Otherwise, a crash while the
      // tables are replaced would look like damage at the next start.
      AppliedMark.delete(logFolder);
      opened = openCheckpoint(tables);
    }
    var mark = new AppliedMark(logFolder);
    try {
      var applier =
          new EntryApplier(
              new NodeState(opened.tables, clock), opened.at, mark, lastRun.unfinished());
      if (hasLog) {
        var files = engines.consensus().stored(logFolder, membership.cluster());
        files.read(opened.at.index(), files.committed(), applier::replay);
      }
      if (applier.last().index() > checkpoints.newest().index()) {
        checkpoints.make(opened.tables, applier.last());
      }
      return applier;
    } catch (IOException | RuntimeException e) {
      mark.close();
      opened.tables.close();
      throw e;
    }
  }

  /// @param folder the folder with this node's tables, or with a copy of them
  /// @return the open tables, or null if their last applied log entry is unknown or precedes the
  ///   newest checkpoint
  @Nullable Opened openIfCurrent(Path folder, AppliedMark.Left lastRun) throws IOException {
    if (lastRun.equals(AppliedMark.Left.NOTHING)) {
      return null;
    }
    Tables found = engines.openTables(folder);
    Position at = null;
    try {
      at = endOf(found, lastRun);
      return at == null ? null : new Opened(found, at);
    } finally {
      if (at == null) {
        found.close();
      }
    }
  }

  /// Returns the position of the last log entry that was applied to the tables, or null if that
  /// position is unknown or precedes the newest checkpoint.
  @Nullable Position endOf(Tables found, AppliedMark.Left lastRun) {
    Position at = lastRun.entryAt(State.positionIn(found));
    return at != null && at.index() >= checkpoints.newest().index() ? at : null;
  }

  /// Replaces the folder with a copy of the newest checkpoint, and opens it. The log has all later
  /// changes.
  Opened openCheckpoint(Path folder) throws IOException {
    DataDirectory.delete(folder);
    PrivateFiles.createFolder(folder);
    checkpoints.copyNewest(folder);
    return new Opened(engines.openTables(folder), checkpoints.newest());
  }

  /// Turns the tables of a standalone node, restored or recovered tables, or empty tables, into the
  /// first checkpoint of a cluster.
  public void makeFirstCheckpoint(Position at) throws IOException {
    PrivateFiles.createFolder(tables);
    try (Tables single = engines.openTables(tables)) {
      State.rewindHistoriesIn(single);
      checkpoints.make(single, at);
    }
  }

  public boolean hasDataSetAside() {
    return Files.exists(beforeRepair);
  }

  /// Empties the node for a repair by moving its files aside. If an unfinished repair has already
  /// set files aside, those earlier files are kept rather than the current ones. After a crash,
  /// another call finishes the work.
  public void setDataAside() throws IOException {
    boolean hasData =
        hasTables() || !checkpoints.newest().equals(Position.NONE) || AppliedMark.isIn(logFolder);
    if (!hasData && !hasDataSetAside()) {
      return;
    }
    LOG.info("The previous data stays in {} until this node has a verified copy", beforeRepair);
    PrivateFiles.createFolder(beforeRepair);
    moveAside(tables);
    if (!Files.exists(beforeRepair.resolve(CHECKPOINTS))) {
      checkpoints.moveTo(beforeRepair.resolve(CHECKPOINTS));
    }
    checkpoints.clear();
    syncMoves();
    // move the log last, because its membership file shows after a crash that the move is
    // unfinished
    moveAside(logFolder);
    syncMoves();
  }

  private void moveAside(Path folder) throws IOException {
    Path target = beforeRepair.resolve(folder.getFileName());
    if (Files.exists(folder) && !Files.exists(target)) {
      Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
    }
    DataDirectory.delete(folder);
  }

  private void syncMoves() throws IOException {
    PrivateFiles.sync(beforeRepair);
    PrivateFiles.sync(beforeRepair.resolveSibling("."));
  }

  /// Deletes the files that were set aside, once the node has a new copy of this cluster's data.
  /// Files from another cluster are kept.
  public void deleteDataSetAside(UUID cluster) throws IOException {
    Membership former = new MembershipFiles(beforeRepair).read();
    if (former == null || former.cluster().equals(cluster)) {
      DataDirectory.delete(beforeRepair);
    } else {
      // The files belong to another cluster, so keep them under a new name. Under the old name,
      // they would look like an unfinished repair at each start.
      Path archive = beforeRepair.resolveSibling("cluster-" + former.cluster());
      Files.move(beforeRepair, archive, StandardCopyOption.ATOMIC_MOVE);
      LOG.warn(
          "{} contains this node's data from an earlier cluster. Delete it when you no longer need it",
          archive);
    }
  }

  /// Deletes the checkpoints and the log of an earlier cluster, but keeps the tables.
  public void clear() throws IOException {
    checkpoints.clear();
    DataDirectory.delete(logFolder);
  }
}
