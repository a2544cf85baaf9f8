package io.relais.storage;

import io.relais.storage.table.ByteReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The nodes that the state knows: the last incarnation of each, and the last batch that it sent.
///
/// Owner: the applier.
public final class Nodes {
  /// What is known of a node.
  public record Last(long incarnation, long sequence) {
    static final Last NONE = new Last(0, 0);

    /// A node that is alone sends no batches, and leaves out the second number.
    public static Last read(ByteReader record) {
      return new Last(record.variable(), record.isAtEnd() ? 0 : record.variable());
    }
  }

  private final Batch batch;
  private final Map<String, Last> byName = new HashMap<>();

  Nodes(Batch batch) {
    this.batch = batch;
  }

  void restore(Restoration tables) {
    tables.each(
        Keys.NODE,
        "nodes",
        (key, value) -> byName.put(Restoration.text(key), Last.read(new ByteReader(value))));
  }

  /// @return 0 if the node is unknown
  long incarnation(String node) {
    return byName.getOrDefault(node, Last.NONE).incarnation;
  }

  Set<String> names() {
    return byName.keySet();
  }

  /// An older incarnation than the last one is nothing new: the others had given the node up, and
  /// it was back before that was in the log.
  void put(String node, long incarnation) {
    if (incarnation > byName.getOrDefault(node, Last.NONE).incarnation) {
      put(node, new Last(incarnation, 0));
    }
  }

  /// @return false: this batch was applied before, or comes from an earlier incarnation
  boolean begin(Command.BeginBatch c) {
    Last last = byName.getOrDefault(c.node(), Last.NONE);
    boolean isNext =
        c.incarnation() > last.incarnation
            || c.incarnation() == last.incarnation && c.sequence() > last.sequence;
    if (isNext) {
      put(c.node(), new Last(c.incarnation(), c.sequence()));
    }
    return isNext;
  }

  private void put(String node, Last last) {
    byName.put(node, last);
    Keys.text(batch.key, Keys.NODE, node);
    batch.value.clear().variable(last.incarnation);
    if (last.sequence > 0) {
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
