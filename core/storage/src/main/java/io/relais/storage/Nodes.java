package io.relais.storage;

import io.relais.storage.table.ByteReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The nodes that the store knows. For each node, it records the number of the node's latest run
/// (`incarnation`) and the last batch of commands that the node sent.
///
/// Owner: the applier.
public final class Nodes {
  /// The latest information about a node.
  ///
  /// @param aliveMillis when the node's latest run last sent commands, on the store's clock, or 0
  ///   if unknown
  /// @param endedMillis the same time for the run before the node's last restart, or 0 if unknown
  public record Last(long incarnation, long sequence, long aliveMillis, long endedMillis) {
    static final Last NONE = new Last(0, 0, 0, 0);

    /// Decodes a node's record. The record of a standalone node contains only the number of its
    /// latest run (`incarnation`). The other fields come from [Command.BeginBatch], which only
    /// cluster nodes send.
    public static Last read(ByteReader record) {
      return new Last(record.variable(), optional(record), optional(record), optional(record));
    }

    private static long optional(ByteReader record) {
      return record.isAtEnd() ? 0 : record.variable();
    }
  }

  private final Batch batch;
  private final Progress progress;
  private final Map<String, Last> byName = new HashMap<>();

  Nodes(Batch batch, Progress progress) {
    this.batch = batch;
    this.progress = progress;
  }

  void restore(Restoration tables) {
    tables.each(
        Keys.NODE,
        "nodes",
        (key, value) -> byName.put(Restoration.text(key), Last.read(new ByteReader(value))));
  }

  Last last(String node) {
    return byName.getOrDefault(node, Last.NONE);
  }

  Set<String> names() {
    return byName.keySet();
  }

  /// Records that a node has started a new run with the number `incarnation`. A number that is not
  /// higher than the recorded one is ignored. That can happen if the other nodes declared the node
  /// dead, which raises its recorded number, and the node restarted before it saw their decision in
  /// the log.
  void put(String node, long incarnation) {
    Last last = last(node);
    if (incarnation > last.incarnation) {
      put(node, new Last(incarnation, 0, 0, last.aliveMillis));
    }
  }

  /// @return false if this batch of commands was already applied, or was sent by an earlier run of
  ///   the node
  boolean begin(Command.BeginBatch c) {
    Last last = last(c.node());
    boolean isNext =
        c.incarnation() > last.incarnation
            || c.incarnation() == last.incarnation && c.sequence() > last.sequence;
    if (isNext) {
      long alive = progress.dropsLateWills() ? progress.nowMillis() : 0;
      long ended = c.incarnation() > last.incarnation ? last.aliveMillis : last.endedMillis;
      put(c.node(), new Last(c.incarnation(), c.sequence(), alive, ended));
    }
    return isNext;
  }

  private void put(String node, Last last) {
    byName.put(node, last);
    Keys.text(batch.key, Keys.NODE, node);
    batch.value.clear().variable(last.incarnation);
    if (last.aliveMillis > 0 || last.endedMillis > 0) {
      batch.value.variable(last.sequence).variable(last.aliveMillis).variable(last.endedMillis);
    } else if (last.sequence > 0) {
      batch.value.variable(last.sequence);
    }
    batch.put();
  }

  void remove(String node) {
    byName.remove(node);
    Keys.text(batch.key, Keys.NODE, node);
    batch.delete();
  }
}
