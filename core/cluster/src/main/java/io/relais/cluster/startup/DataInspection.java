package io.relais.cluster.startup;

import io.relais.cluster.checkpoint.Checkpoints;
import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.startup.Verdict.Kind;
import io.relais.cluster.state.AppliedMark;
import io.relais.cluster.state.LogEntry;
import io.relais.storage.DataDirectory;
import io.relais.storage.State;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Inspects a data directory before the node opens its log, and returns a [Verdict], which says
/// whether the node can start or needs a repair. The verdict is not stored, so a node starts
/// normally once its files are restored. The inspection removes only what a crash has left
/// incomplete. It does not check a log on an external server, see [ExternalStart].
///
/// The tables' files are read completely only after a read error, or before the tables are rebuilt
/// from a checkpoint, because the startup time must not depend on the size of the store. The
/// `Scrubber` reads them later, in the background.
///
/// Owner: the thread that starts the node.
public final class DataInspection {
  private static final long CACHE_BYTES = 1 << 20;

  private static final String CHECK_DISK = "; check the disk and the permissions";
  private static final String JOIN_AGAIN =
      "If the other nodes are healthy, list them in cluster.members and move the data directory away, and this node will copy their data";

  private interface Check {
    void run() throws IOException;
  }

  private final Path data;
  private final TableEngine engine;
  private @Nullable Membership membership;
  // the last log entry that was applied to the tables, or null if the node must resume from its
  // checkpoint
  private @Nullable Position tablesEnd;
  private long tablesTimeMillis;
  private long checkpointTimeMillis;
  private long lastEntry = -1;
  private Kind kind = Kind.INTACT;
  private String reason = "";
  private boolean isReadError;

  private DataInspection(Path data, TableEngine engine) {
    this.data = data.toAbsolutePath().normalize();
    this.engine = engine;
  }

  /// Inspects the data of a node that is configured as a member of a cluster.
  ///
  /// @param hasExternalLog whether an external log is configured. If so, the check for a member
  ///   that has lost its membership files is skipped, because the log's server already prevents a
  ///   second cluster from being created in the same log
  public static Verdict inspect(Path data, Engines engines, boolean hasExternalLog) {
    var inspection = new DataInspection(data, engines.tables());
    inspection.inspectIdentity();
    Membership stored = inspection.membership;
    if (stored == null && inspection.kind == Kind.INTACT && !hasExternalLog) {
      inspection.passes(Kind.UNUSABLE, inspection::checkNoCheckpointOfMember);
    } else if (stored != null
        // a joining node does not use its files, so they need no inspection
        && stored.phase() != Phase.JOINING) {
      inspection.passes(Kind.UNUSABLE, () -> inspection.inspectMember(stored, engines));
    }
    return inspection.verdict();
  }

  /// Inspects the data of a node that is configured to run alone. Does not inspect the files of a
  /// cluster member.
  public static Verdict inspectSingle(Path data, TableEngine engine) {
    var inspection = new DataInspection(data, engine);
    inspection.inspectIdentity();
    return inspection.verdict();
  }

  private Verdict verdict() {
    var found = new Verdict(kind, membership, lastEntry, reason, isReadError);
    if (found.needsCopy() && membership != null && !membership.hasOtherCopies()) {
      String advice =
          isReadError
              ? CHECK_DISK
              : ". No other node has a copy. Run `relais cluster recover %s`, which says what it could keep, or restore a backup"
                  .formatted(data);
      return new Verdict(Kind.UNUSABLE, membership, lastEntry, reason + advice, isReadError);
    }
    return found;
  }

  /// Runs a check, and returns whether it has passed.
  ///
  /// @param otherwise the result of the inspection if the check fails. The checks run in order of
  ///   increasing severity, so a later failure replaces the result of an earlier one
  private boolean passes(Kind otherwise, Check check) {
    try {
      check.run();
      return true;
    } catch (StoreException e) {
      onFailure(otherwise, String.valueOf(e.getMessage()), e.isReadError() || !e.isDamage());
    } catch (LogException e) {
      onFailure(otherwise, String.valueOf(e.getMessage()), false);
    } catch (IOException | UncheckedIOException e) {
      onFailure(otherwise, "A file in %s cannot be read: %s".formatted(data, e), true);
    }
    return false;
  }

  private void onFailure(Kind verdict, String message, boolean mayBeTemporary) {
    if (verdict != Kind.INTACT) {
      kind = verdict;
      reason = reason.isEmpty() ? message : reason + ". " + message;
      isReadError |= mayBeTemporary;
    }
  }

  // ---- identity of the data

  private void inspectIdentity() {
    if (!passes(Kind.UNUSABLE, this::readMembership)) {
      reason += isReadError ? CHECK_DISK : ". " + JOIN_AGAIN;
    } else if (membership == null && !passes(Kind.UNUSABLE, this::checkSingleNode)) {
      reason =
          isReadError
              ? reason + CHECK_DISK
              : "The store is damaged: %s; see 'relais store check', or restore a backup. To start without data, move %s away"
                  .formatted(reason, data);
    }
  }

  private void readMembership() throws IOException {
    membership = new MembershipFiles(data).read();
    Path log = data.resolve(NodeFiles.LOG_FOLDER);
    if (membership != null) {
      // After an external log server has lost the log, operators can delete the local log folder to
      // create a new cluster. In that case, ignore the copy of the membership file that remains
      // outside that folder.
      if (!membership.logType().equals(Presence.OWN_LOG)
          && membership.phase() == Phase.MEMBER
          && Files.notExists(log)
          && engine.hasTables(tables())) {
        membership = null;
      }
      return;
    }
    // Version 1.2 moves its only membership file to the BEFORE_REPAIR folder during a repair, so a
    // node without tables looks for the file there.
    if (!engine.hasTables(tables())) {
      Membership former = new MembershipFiles(data.resolve(DataDirectory.BEFORE_REPAIR)).read();
      membership = former == null ? null : former.in(Phase.JOINING);
    }
    if (membership == null && AppliedMark.isIn(log)) {
      throw StoreException.damage("The file " + log.resolve("cluster") + " is missing", null);
    }
  }

  /// Fails if a node without a membership file has a checkpoint of a cluster. Such a node is a
  /// member that has lost its log folder, which in version 1.2 holds the only membership file. A
  /// checkpoint with index 0 does not count, because an interrupted cluster creation also leaves
  /// one.
  private void checkNoCheckpointOfMember() throws IOException {
    Path folder = data.resolve(NodeFiles.CHECKPOINTS);
    if (new Checkpoints(folder, engine).newest().index() > 0) {
      throw StoreException.damage(
          "This node has checkpoints of a cluster, but has lost its log. %s. To create a new cluster from this node's data instead, delete %s"
              .formatted(JOIN_AGAIN, folder),
          null);
    }
  }

  private Path tables() {
    return data.resolve(NodeFiles.TABLES);
  }

  private void checkSingleNode() throws IOException {
    if (DataDirectory.wasUsed(data)) {
      checkTableFiles();
    }
  }

  private void checkTableFiles() throws IOException {
    List<TableEngine.Damage> damages = engine.checkAndCutLog(tables());
    if (!damages.isEmpty()) {
      throw StoreException.damage(damages.getFirst().toString(), null);
    }
    engine.checkFiles(tables());
  }

  // ---- the files of a cluster member

  private void inspectMember(Membership stored, Engines engines) throws IOException {
    var files = new NodeFiles(data, engines);
    boolean hasLog = stored.logType().equals(Presence.OWN_LOG);
    Consensus.StoredLog log = engines.consensus().stored(files.logFolder, stored.cluster());
    AppliedMark.Left applied = AppliedMark.read(files.logFolder);
    lastEntry = Math.max(applied.last().entry().index(), files.checkpoints.newest().index());
    if (stored.phase() == Phase.DIFFERING) {
      onFailure(Kind.WITNESS, "An earlier run has found that the data is damaged or wrong", false);
    } else {
      if (hasLog) {
        // If the file that records the last log entry in the tables (AppliedMark) is missing, a
        // crash may have interrupted the replacement of the tables. Unreadable tables are
        // then not reported as damage.
        Kind otherwise = applied.equals(AppliedMark.Left.NOTHING) ? Kind.INTACT : Kind.REBUILD;
        passes(otherwise, () -> checkTables(files, applied));
      }
      if (tablesEnd == null) {
        passes(Kind.WITNESS, () -> checkCheckpoint(files, log));
      }
    }
    if (hasLog) {
      passes(Kind.DAMAGED_LOG, () -> checkLog(log, files.checkpoints, stored.phase()));
    }
  }

  private void checkTables(NodeFiles files, AppliedMark.Left applied) throws IOException {
    checkTableFiles();
    try (Tables tables = engine.openToRead(tables(), CACHE_BYTES)) {
      if (files.needsVerification()) {
        tables.verify();
      }
      tablesTimeMillis = State.logTimeIn(tables);
      tablesEnd = files.endOf(tables, applied);
    }
  }

  private void checkCheckpoint(NodeFiles files, Consensus.StoredLog log) throws IOException {
    Path checkpoint = files.checkpoints.newestFolder();
    if (checkpoint == null) {
      return; // without a checkpoint, the log must be complete from its first entry
    }
    engine.checkCheckpoint(checkpoint);
    try (Tables tables = engine.openToRead(checkpoint, CACHE_BYTES)) {
      // The checkpoint shares files with the tables, so verify the checkpoint fully if the
      // tables are damaged or had a read error.
      if (files.needsVerification() || kind == Kind.REBUILD) {
        tables.verify();
      }
      checkpointTimeMillis = State.logTimeIn(tables);
    }
    long index = files.checkpoints.newest().index();
    if (!files.checkpoints.isNewestDownloaded()
        && checkpointTimeMillis < newestTime(log, index - 1, index)) {
      throw StoreException.damage(
          "The checkpoint " + checkpoint + " has older data than its name says", null);
    }
  }

  private void checkLog(Consensus.StoredLog log, Checkpoints checkpoints, Phase phase)
      throws IOException {
    boolean hasJoined = phase == Phase.MEMBER || phase == Phase.DIFFERING;
    if (checkpoints.isNewestDownloaded()) {
      log.check(null, hasJoined);
      return;
    }
    long checkpoint = checkpoints.newest().index();
    long resumesAfter = tablesEnd == null ? checkpoint : tablesEnd.index();
    lastEntry = Math.max(lastEntry, log.committed());
    // To join the cluster, a node appends a `NodeUp` entry to the log and applies it. The log of a
    // node that has joined must therefore reach at least index 1.
    long applied = hasJoined ? Math.max(lastEntry, 1) : lastEntry;
    log.check(new Consensus.Expected(checkpoint, resumesAfter, applied), hasJoined);
    if (tablesEnd == null && isOlderThanTables(log, checkpoint)) {
      throw new LogException("The cluster log of this node is older than its tables", null, true);
    }
  }

  /// Detects that the whole log folder was replaced by an older copy. Such a copy is consistent in
  /// itself, so only a comparison with the tables reveals it. The tables' timestamp comes from a
  /// log entry that was synced before the tables were written, so it cannot be later than the
  /// newest timestamp in an intact log.
  private boolean isOlderThanTables(Consensus.StoredLog log, long checkpoint) throws IOException {
    if (tablesTimeMillis <= checkpointTimeMillis) {
      return false;
    }
    long logTimeMillis = newestTime(log, checkpoint, Long.MAX_VALUE);
    // the checkpoint is damaged, so read its time from the log entry at its index
    if (kind == Kind.WITNESS) {
      logTimeMillis = Math.max(logTimeMillis, newestTime(log, checkpoint - 1, checkpoint));
      return logTimeMillis > 0 && tablesTimeMillis > logTimeMillis;
    }
    return tablesTimeMillis > logTimeMillis;
  }

  /// Returns the latest timestamp in a range of log entries, or 0 if the log has none of them.
  private static long newestTime(Consensus.StoredLog log, long after, long last)
      throws IOException {
    var newest = new AtomicLong();
    log.read(
        after, last, (at, entry) -> newest.accumulateAndGet(LogEntry.logTimeOf(entry), Math::max));
    return newest.get();
  }
}
