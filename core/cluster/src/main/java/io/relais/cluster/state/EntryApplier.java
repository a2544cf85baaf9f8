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

/// Applies entries of the log to the state: while a node runs, when it starts, and in a `Recovery`.
/// It names an entry that ends the node, because the same entry can end all of them.
///
/// Owner: the thread that starts the node, then the applier. Any thread may call [#last].
public final class EntryApplier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EntryApplier.class);
  private static final String WAY_OUT =
      "If every node exits at this entry on each start, even with more heap, `relais cluster recover"
          + " --skip %d` skips the entry";

  public final NodeState own;
  public final Milestones milestones;
  private final State state;
  private final @Nullable AppliedMark mark;
  private final long unfinished;
  private final SystemClocks clocks;
  private volatile Position last;

  /// @param last the entry that the tables end with
  /// @param mark is closed with this; null: no start continues with these tables
  /// @param unfinished the index of the entry at which the last run has ended; -1: none
  public EntryApplier(
      NodeState nodeState, Position last, @Nullable AppliedMark mark, long unfinished) {
    this.own = nodeState;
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

  /// For an entry that nobody waits for.
  public void replay(Position at, byte[] entry) {
    var unused = apply(at, LogEntry.read(entry), false, (unused2, unused3) -> {});
  }

  /// Applies an entry and writes it. The caller flushes the effects.
  ///
  /// @param outcomes gets the commands with their outcomes
  /// @return false if it was applied before, or its sender had been given up
  public boolean apply(
      Position at, LogEntry entry, boolean isOwn, BiConsumer<Command, Outcome> outcomes) {
    if (at.index() == unfinished) { // a lack of memory leaves no time to say so
      LOG.warn(
          "The last run ended while applying {}. {}",
          name(at, entry),
          WAY_OUT.formatted(at.index()));
    }
    try {
      return applyAndWrite(at, entry, isOwn, outcomes);
    } catch (StoreException e) {
      throw e; // the disk of this node, and not the entry
    } catch (RuntimeException | Error e) {
      LOG.error("This node cannot apply {}. {}", name(at, entry), WAY_OUT.formatted(at.index()));
      throw e;
    }
  }

  private boolean applyAndWrite(
      Position at, LogEntry entry, boolean isOwn, BiConsumer<Command, Outcome> outcomes) {
    var before = new Point(last, state.position());
    note(before, new Point(at, -1));
    long now = entry.logTimeMillis();
    boolean hasTime = !entry.isNodeUp() || now > state.logTimeMillis();
    state.useFormat(entry.format());
    boolean isNew = !((Outcome.Begun) state.apply(entry.begin(), now)).repeated();
    if (isNew) {
      own.effects.onEntry(entry.begin().node(), isOwn);
      state.beginBatch(entry.wallMillis());
      own.applyWhatIsDue(state.logTimeMillis());
      for (Command command : entry.commands()) {
        outcomes.accept(command, state.apply(command, now));
      }
    }
    note(before, new Point(at, state.position()));
    // Each entry is written on its own, so a command reads the same data on all nodes. No sync is
    // necessary, because the log is already on disk.
    state.commitLater(
        hasTime
            ? clocks.onEntry(entry.begin().node(), now, entry.wallMillis())
            : state.wallMillis());
    own.advanceTo(state.logTimeMillis());
    last = at;
    milestones.onApplied(at, state.logTimeMillis());
    return isNew;
  }

  private void note(Point before, Point after) {
    if (mark != null) {
      mark.write(before, after);
    }
  }

  /// Like "entry 7 of the log, from n2, with the commands {Append=2}".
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

  /// Does not close the state.
  @Override
  public void close() {
    if (mark != null) {
      mark.close();
    }
  }
}
