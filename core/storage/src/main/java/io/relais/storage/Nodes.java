package io.relais.storage;

import io.relais.storage.table.ByteReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The nodes that the state knows: the latest incarnation of each node, and the last batch that it
/// sent.
///
/// Owner: the applier.
public final class Nodes {
  /// The latest information about a node.
  ///
  /// @param aliveMillis the log time of the last batch of this incarnation, or 0 if unknown
  /// @param endedMillis the log time of the last batch of the previous incarnation, or 0 if unknown
  public record Last(long incarnation, long sequence, long aliveMillis, long endedMillis) {
    static final Last NONE = new Last(0, 0, 0, 0);

    /// Decodes a node's record. Only cluster nodes send [Command.BeginBatch], from which the other
    /// fields come, so the record of a standalone node contains only the incarnation.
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

  /// Records a new incarnation of a node, unless its number is not higher than the recorded one.
  /// That can happen if the other nodes declared the node dead, which raises its recorded
  /// incarnation, and the node restarted before it saw their decision in the log.
  void put(String node, long incarnation) {
    Last last = last(node);
    if (incarnation > last.incarnation) {
      put(node, new Last(incarnation, 0, 0, last.aliveMillis));
    }
  }

  /// @return false if this batch was already applied, or comes from an earlier incarnation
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
