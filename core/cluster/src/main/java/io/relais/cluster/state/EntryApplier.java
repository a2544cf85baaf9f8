package io.relais.cluster.state;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.state.AppliedMark.Point;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.State;
import io.relais.storage.table.StoreException;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies log entries to the state: while a node runs, when it starts, and during a `Recovery`. If
/// an entry crashes the node, this class logs which entry it was, because the same entry can crash
/// all nodes.
///
/// Owner: the thread that starts the node, then the applier. Any thread may call [#last].
public final class EntryApplier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EntryApplier.class);
  private static final String SKIP_ADVICE =
      "If every node exits at this entry on each start, even with more heap, `relais cluster recover"
          + " --skip %d` skips the entry";

  public final NodeState nodeState;
  public final Milestones milestones;
  private final State state;
  private final @Nullable AppliedMark mark;
  private final long unfinished;
  private final SystemClocks clocks;
  private volatile Position last;

  /// @param last the last log entry that has been applied to the node's tables
  /// @param mark the file that records which entry was applied last, so that the node can resume
  ///   from these tables after a restart. Null if that is not needed. [#close] closes the file
  /// @param unfinished the index of the entry that was being applied when the last run ended, or -1
  ///   if there was none
  public EntryApplier(
      NodeState nodeState, Position last, @Nullable AppliedMark mark, long unfinished) {
    this.nodeState = nodeState;
    this.state = nodeState.state;
    this.clocks = new SystemClocks(nodeState.estimatedTimeMillis(), nodeState.clock.millis());
    this.last = last;
    this.milestones = new Milestones(last, state.logTimeMillis());
    this.mark = mark;
    this.unfinished = unfinished;
  }

  /// The last entry that was applied.
  public Position last() {
    return last;
  }

  /// Applies a log entry, and discards the results of its commands, because nobody is waiting for
  /// them.
  public void replay(Position at, byte[] entry) {
    var unused = apply(at, LogEntry.read(entry), false, (unused2, unused3) -> {});
  }

  /// Applies a log entry and writes the changes. The caller must then flush the resulting
  /// notifications to the broker, such as session wake-ups (`Effects.flush`).
  ///
  /// @param outcomes receives each command with its outcome
  /// @return false if the entry was ignored, because it was applied before or the node that sent it
  ///   had been declared down
  public boolean apply(
      Position at, LogEntry entry, boolean isOwn, BiConsumer<Command, Outcome> outcomes) {
    // warn before trying the entry again, because an out-of-memory exit leaves no time to log
    if (at.index() == unfinished) {
      LOG.warn(
          "The last run ended while applying {}. {}",
          name(at, entry),
          SKIP_ADVICE.formatted(at.index()));
    }
    try {
      return applyAndWrite(at, entry, isOwn, outcomes);
    } catch (StoreException e) {
      throw e; // caused by this node's disk, not by the entry
    } catch (RuntimeException | Error e) {
      LOG.error(
          "This node cannot apply {}. {}", name(at, entry), SKIP_ADVICE.formatted(at.index()));
      throw e;
    }
  }

  private boolean applyAndWrite(
      Position at, LogEntry entry, boolean isOwn, BiConsumer<Command, Outcome> outcomes) {
    var before = new Point(last, state.position());
    writeMark(before, new Point(at, -1));
    long now = entry.logTimeMillis();
    boolean hasTime = !entry.isNodeUp() || now > state.logTimeMillis();
    state.useFormat(entry.format());
    boolean isNew = !((Outcome.Begun) state.apply(entry.begin(), now)).repeated();
    if (isNew) {
      nodeState.effects.onEntry(entry.begin().node(), isOwn);
      state.beginBatch(entry.wallMillis());
      nodeState.applyWhatIsDue(state.logTimeMillis());
      for (Command command : entry.commands()) {
        outcomes.accept(command, state.apply(command, now));
      }
    }
    writeMark(before, new Point(at, state.position()));
    // Each entry is written separately, so that a command reads the same data on all nodes. No sync
    // is necessary, because the log is already on disk.
    state.commitLater(
        hasTime
            ? clocks.onEntry(entry.begin().node(), now, entry.wallMillis())
            : state.wallMillis());
    nodeState.advanceTo(state.logTimeMillis());
    last = at;
    milestones.onApplied(at, state.logTimeMillis());
    return isNew;
  }

  private void writeMark(Point before, Point after) {
    if (mark != null) {
      mark.write(before, after);
    }
  }

  /// Describes a log entry for warnings and error messages, for example "entry 7 of the log, from
  /// n2, with the commands {Append=2}".
  public static String name(Position at, LogEntry entry) {
    return "entry %d of the log, from %s, with the commands %s"
        .formatted(
            at.index(),
            entry.begin().node(),
            entry.commands().stream()
                .collect(
                    Collectors.groupingBy(
                        command -> command.getClass().getSimpleName(),
                        TreeMap::new,
                        Collectors.counting())));
  }

  /// Closes the [AppliedMark] file, but not the node's tables.
  @Override
  public void close() {
    if (mark != null) {
      mark.close();
    }
  }
}
