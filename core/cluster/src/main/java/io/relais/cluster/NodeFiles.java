package io.relais.cluster;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.Clock;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.State;
import io.relais.storage.table.StoreFailure;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tables, the checkpoints and the log in the data directory of a member. It brings the tables
/// as far as this node can know without the others.
///
/// Owner: the thread that starts the node.
final class NodeFiles {
  private static final Logger LOG = LoggerFactory.getLogger(NodeFiles.class);
  static final String TABLES = "state";
  static final String LOG_FOLDER = "log";
  static final String CHECKPOINTS = "checkpoints";

  /// Open tables, and the last entry in them.
  record Opened(Tables tables, Position at) {}

  final Path tables;
  final Path logFolder;
  final Checkpoints checkpoints;
  private final Engines engines;

  NodeFiles(Path data, Engines engines) throws IOException {
    this.tables = data.resolve(TABLES);
    this.logFolder = data.resolve(LOG_FOLDER);
    this.checkpoints = new Checkpoints(data.resolve(CHECKPOINTS), engines.tables());
    this.engines = engines;
  }

  boolean hasTables() {
    return engines.tables().hasTables(tables);
  }

  /// Opens the state. It ends with the newest checkpoint, after which the log continues.
  EntryApplier open(Membership own, Clock clock) throws IOException {
    if (checkpoints.isNewestDownloaded()) {
      engines.consensus().empty(logFolder);
      checkpoints.useDownloaded();
    }
    // An external log can lose entries, so only a checkpoint that it has confirmed counts.
    boolean hasLog = own.logType().equals(Presence.OWN_LOG);
    AppliedMark.Left left = AppliedMark.read(logFolder);
    Opened opened = hasLog ? openIfCurrent(tables, left) : null;
    if (opened == null) {
      opened = openCheckpoint(tables);
    }
    var mark = new AppliedMark(logFolder);
    try {
      var applier =
          new EntryApplier(new NodeState(opened.tables, clock), opened.at, mark, left.unfinished());
      if (hasLog) {
        var files = engines.consensus().stored(logFolder, own.cluster());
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

  /// @param folder has the tables of this node, or a copy of them
  /// @return null unless it is known where they end, and that is not before the newest checkpoint
  @Nullable Opened openIfCurrent(Path folder, AppliedMark.Left left) {
    if (!hasTables() || left.equals(AppliedMark.Left.NOTHING)) {
      return null;
    }
    Tables found = null;
    try {
      found = engines.openTables(folder);
      Position at = left.entryAt(State.positionIn(found));
      if (at != null && at.index() >= checkpoints.newest().index()) {
        return new Opened(found, at);
      }
    } catch (StoreFailure e) {
      LOG.warn("This node continues from its last checkpoint: {}", e.getMessage());
    }
    if (found != null) {
      found.close();
    }
    return null;
  }

  /// Replaces a folder by the newest checkpoint. The log has what came after that.
  Opened openCheckpoint(Path folder) throws IOException {
    DataDirectory.delete(folder);
    PrivateFiles.createFolder(folder);
    checkpoints.copyNewest(folder);
    return new Opened(engines.openTables(folder), checkpoints.newest());
  }

  /// Turns the tables of a single node, or empty ones, into the first checkpoint of a cluster.
  void makeFirstCheckpoint(Position at) throws IOException {
    PrivateFiles.createFolder(tables);
    try (Tables single = engines.openTables(tables)) {
      checkpoints.make(single, at);
    }
  }

  /// Deletes what an earlier cluster left, but not the tables.
  void clear() throws IOException {
    checkpoints.clear();
    DataDirectory.delete(logFolder);
  }
}
