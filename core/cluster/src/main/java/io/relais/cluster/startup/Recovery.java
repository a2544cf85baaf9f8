package io.relais.cluster.startup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.state.AppliedMark;
import io.relais.cluster.state.EntryApplier;
import io.relais.cluster.state.LogEntry;
import io.relais.cluster.state.NodeState;
import io.relais.runtime.Clock;
import io.relais.storage.ClusterFormats;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.State;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Turns the data of one stopped cluster node into the initial data of a new cluster, or of a
/// single node. It applies all log entries that the node has, including entries that are not known
/// to be committed, because another node may have acknowledged them.
///
/// The recovery works on a copy, and keeps the original files. If it is interrupted, either the
/// directory is unchanged, or the next start finishes the recovery.
///
/// Owner: the caller, which holds the lock on the data directory.
public final class Recovery {
  private static final String UNFINISHED = "recovery.new";
  private static final String FINISHED = "recovery";
  private static final String KEPT = "before-recovery";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /// The node that continues with the recovered data.
  ///
  /// @param members the members of the new cluster, or null for a single node
  public record Target(String node, @Nullable Roster members) {}

  /// @param entries the number of log entries that the recovery has applied
  /// @param lastEntry the index of the last log entry that the data contains, or -1 if unknown
  /// @param notes messages for the operator, for example about data that was left out
  /// @param omitted the former members that the new cluster does not have
  /// @param kept the folder with the original files
  public record Result(
      Target target,
      long entries,
      long lastEntry,
      List<String> notes,
      List<String> omitted,
      Path kept) {}

  private final Clock clock;
  private final Path data;
  private final Path work;
  private final Membership membership;
  private final NodeFiles old;
  private final Engines engines;
  private final Set<Long> toSkip;
  private final List<String> notes = new ArrayList<>();
  private long entries;

  private Recovery(
      Path data, Membership membership, Set<Long> skipped, Engines engines, Clock clock)
      throws IOException {
    this.clock = clock;
    this.data = data;
    this.work = data.resolve(UNFINISHED);
    this.membership = membership;
    this.old = new NodeFiles(data, engines);
    this.engines = engines;
    this.toSkip = new TreeSet<>(skipped);
  }

  /// @param target the node that continues with the data, or null for the same node with the same
  ///   members
  /// @param skipped the indexes of the entries to skip
  /// @throws IOException if the recovery is not possible. The message gives the reason, and nothing
  ///   has been changed
  public static Result run(Path data, @Nullable Target target, Set<Long> skipped, Engines engines)
      throws IOException {
    finish(data);
    Membership membership = new MembershipFiles(data).read();
    if (membership == null) {
      throw new IOException(
          "The data directory %s does not belong to a cluster, so there is nothing to recover. A node can start with it as it is"
              .formatted(data.toAbsolutePath().normalize()));
    }
    var recovery = new Recovery(data, membership, skipped, engines, Clock.SYSTEM);
    try {
      return recovery.run(
          target == null ? new Target(membership.node(), membership.roster()) : target);
    } catch (StoreException e) {
      throw new IOException(
          "The data of this node cannot be recovered: %s. Nothing was changed. Try another node, or restore a backup"
              .formatted(e.getMessage()),
          e);
    } finally {
      DataDirectory.delete(recovery.work);
    }
  }

  private Result run(Target target) throws IOException {
    Path tables = work.resolve(NodeFiles.TABLES);
    // RocksDB can hang on a torn write at the end of its WAL
    var unused = engines.tables().checkAndCutLog(old.tables);
    long oldCommands = commandsIn(old.tables, true);
    long lastEntry = replayInto(tables, oldCommands);
    if (!toSkip.isEmpty()) {
      throw new IOException(
          "The log of this node does not have the entries %s, or the node has applied them already. Nothing was changed"
              .formatted(toSkip));
    }
    if (notes.isEmpty() && oldCommands > commandsIn(tables, false)) {
      // The old tables have applied more commands than the replay of the log did, because the log
      // is damaged or is on an external server. So use the old tables.
      copyOldTables(tables);
      lastEntry = -1;
      entries = 0;
    }
    if (commandsIn(tables, false) == 0) {
      throw new NoClusterDataException(membership.node());
    }
    if (membership.phase() == Membership.Phase.CLONE) {
      notes.add(
          "This is a copy of a running member. Create an empty file named '%s' in its data directory, or its bridges, sources and sinks will compete with those of the cluster"
              .formatted(DataDirectory.ISOLATED));
    } else if (membership.phase() != Membership.Phase.MEMBER
        && membership.phase() != Membership.Phase.CREATING) {
      notes.add(
          "This node was not a full member of its cluster, so another node may have more data");
    }
    if (target.members != null && !target.node.equals(membership.node())) {
      notes.add(
          "This data belonged to %s, and now belongs to %s (node.id). If that is a mistake, run this again with the right configuration"
              .formatted(membership.node(), target.node));
    }

    var next = new NodeFiles(work, engines);
    PrivateFiles.createFolder(next.logFolder);
    Roster members = target.members;
    // With an external log, the cluster is created at the next start, because that requires the log
    // server.
    if (members != null && membership.logType().equals(Presence.OWN_LOG)) {
      next.makeFirstCheckpoint(new Position(0, 0));
      var first = Roster.ofFounders(members.addresses()).seats();
      var roster = new Roster(0, ClusterFormats.OWN.newest(), first);
      new MembershipFiles(work)
          .write(
              new Membership(
                  Membership.Phase.CREATING,
                  UUID.randomUUID(),
                  target.node,
                  roster,
                  Presence.OWN_LOG));
    }
    PrivateFiles.syncAll(tables);
    DataDirectory.raiseFormat(data);
    Path archive = Files.createTempDirectory(data, KEPT + "-" + TIME.format(clock.instant()) + "-");
    PrivateFiles.write(work.resolve(KEPT), archive.getFileName().toString());
    Files.move(work, data.resolve(FINISHED), ATOMIC_MOVE);
    PrivateFiles.sync(data);
    finish(data);
    return new Result(
        target, entries, lastEntry, List.copyOf(notes), omitted(target.members), archive);
  }

  /// Returns the former members that the new cluster omits. This happens easily, because the
  /// configuration of a cluster's first node often lists only that node.
  private List<String> omitted(@Nullable Roster members) {
    return members == null
        ? List.of()
        : membership.roster().names().stream()
            .filter(name -> !members.has(name) && !name.equals(membership.node()))
            .sorted()
            .toList();
  }

  /// Rebuilds the tables by applying the entries of the node's log.
  ///
  /// @param oldCommands the number of commands that the node's existing tables have applied, or 0
  ///   if they are damaged
  /// @return the index of the last entry that the rebuilt tables contain, or -1 if it is unknown
  private long replayInto(Path tables, long oldCommands) throws IOException {
    DataDirectory.delete(work);
    PrivateFiles.createFolder(work);
    copyOldTables(tables);
    AppliedMark.Left applied = AppliedMark.read(old.logFolder);
    boolean hasTables = oldCommands > 0;
    NodeFiles.Opened opened = hasTables ? old.openIfCurrent(tables, applied) : null;
    if (opened == null) {
      try {
        opened = verified(old.openCheckpoint(tables));
      } catch (StoreException e) {
        if (!hasTables || !e.isDamage() || e.isReadError()) {
          throw e;
        }
        notes.add(
            "The newest entries may be missing, because the checkpoint is damaged: "
                + e.getMessage());
        copyOldTables(tables);
        return -1;
      }
    }
    try (Tables recovered = opened.tables()) {
      var applier = new EntryApplier(new NodeState(recovered, clock), opened.at(), null, -1);
      var files = engines.consensus().stored(old.logFolder, membership.cluster());
      long after = opened.at().index();
      long last =
          // a downloaded checkpoint is newer than the whole log, so there is nothing to replay
          old.checkpoints.isNewestDownloaded()
              ? after
              : files.read(after, Long.MAX_VALUE, (at, entry) -> apply(at, entry, applier));
      long stored = Math.max(files.committed(), applied.last().entry().index());
      if (last < stored
          && last >= 0
          && State.positionIn(recovered) >= oldCommands
          && membership.logType().equals(Presence.OWN_LOG)) {
        notes.add(
            "The log is damaged after entry %d, but had entries up to %d".formatted(last, stored));
      } else if (!hasTables && last == after) {
        notes.add(
            "The log is empty after the last checkpoint, and the tables are lost, so later changes may be missing");
      }
      applier.nodeState.state.commit(applier.nodeState.state.wallMillis());
      return last;
    }
  }

  /// Verifies the tables, because no other node would accept a copy of corrupt tables.
  private static NodeFiles.Opened verified(NodeFiles.Opened opened) {
    try {
      opened.tables().verify();
      return opened;
    } catch (StoreException e) {
      opened.tables().close();
      throw e;
    }
  }

  private void apply(Position at, byte[] entry, EntryApplier applier) {
    LogEntry read = LogEntry.read(entry);
    boolean isSkipped = toSkip.remove(at.index());
    if (isSkipped) {
      notes.add("Skipped " + EntryApplier.name(at, read));
    } else {
      entries++;
    }
    // For a skipped entry, still apply its header with the sender's sequence number, so that a
    // duplicate of the entry later in the log is ignored.
    var unused =
        applier.apply(
            at, isSkipped ? read.withoutCommands() : read, false, (unused2, unused3) -> {});
  }

  private void copyOldTables(Path into) throws IOException {
    DataDirectory.delete(into);
    PrivateFiles.createFolder(into);
    if (old.hasTables()) {
      engines.tables().copy(old.tables, into);
    }
  }

  /// Returns the number of commands that have been applied to the tables in a folder, or 0 if there
  /// are no readable tables.
  ///
  /// @param verifies whether to read and verify all files
  private long commandsIn(Path folder, boolean verifies) throws IOException {
    try (Tables tables = engines.tables().openToRead(folder, 1 << 20)) {
      engines.tables().checkFiles(folder);
      if (verifies) {
        tables.verify();
      }
      return State.positionIn(tables);
    } catch (StoreException e) {
      return 0;
    }
  }

  /// Moves the result of a recovery into place, if there is one.
  public static void finish(Path data) throws IOException {
    Path result = data.resolve(FINISHED);
    if (Files.exists(result.resolve(NodeFiles.LOG_FOLDER))) {
      new MembershipFiles(data).deleteCopy();
    }
    for (String name : List.of(NodeFiles.TABLES, NodeFiles.CHECKPOINTS, NodeFiles.LOG_FOLDER)) {
      if (Files.exists(result.resolve(name))) {
        Path archived = data.resolve(Files.readString(result.resolve(KEPT))).resolve(name);
        if (Files.exists(data.resolve(name)) && !Files.exists(archived)) {
          Files.move(data.resolve(name), archived, ATOMIC_MOVE);
          PrivateFiles.sync(archived.resolveSibling("."));
        }
        // a node start after an interrupted move may have recreated the folder empty
        DataDirectory.delete(data.resolve(name));
        Files.move(result.resolve(name), data.resolve(name), ATOMIC_MOVE);
        PrivateFiles.sync(data);
      }
    }
    DataDirectory.delete(result);
  }
}
