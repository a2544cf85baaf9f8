package io.relais.cluster.health;

import io.relais.cluster.peer.Presence;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Finds the nodes that fall behind, so that publishers can be slowed down before the log deletes
/// entries that those nodes still need. The log keeps at least two minutes or 256 MiB of entries.
///
/// One unhealthy node must not stop the cluster. So messages are delayed by at most [#HOLD_MAX],
/// and are never delayed for a node that is starting, is unreachable, or makes no progress.
///
/// Owner: the applier. Any thread may call [#names]. Limits: keeps the apply times of at most
/// [#MARKS_MAX] log entries.
public final class SlowNodes {
  static final Duration LAG_MAX = Duration.ofSeconds(20);
  static final long LAG_BYTES_MAX = 64 << 20;
  static final Duration STUCK = Duration.ofSeconds(10);
  static final Duration HOLD_MAX = Duration.ofSeconds(1);
  private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final int MARKS_MAX = 1_000;

  /// The time at which this node applied a log entry, and the total size of the entries that it had
  /// applied before.
  private record Mark(long nanos, long bytes) {}

  /// The index of the last log entry that another node has applied, and when that index was first
  /// seen.
  private record Seen(long applied, long nanos) {}

  private final Supplier<Collection<Presence>> others;
  private final TreeMap<Long, Mark> marks = new TreeMap<>();
  private Map<String, Seen> seen = Map.of();
  private long bytes;
  private long markedNanos;
  private long checkedNanos;
  private volatile Set<String> names = Set.of();

  public SlowNodes(Supplier<Collection<Presence>> others) {
    this.others = others;
  }

  public void onApplied(long index, int entryBytes, long nowNanos) {
    if (marks.isEmpty() || nowNanos - markedNanos >= INTERVAL_NANOS) {
      markedNanos = nowNanos;
      marks.put(index, new Mark(nowNanos, bytes));
      if (marks.size() > MARKS_MAX) {
        marks.pollFirstEntry();
      }
    }
    bytes += entryBytes;
  }

  public void poll(long nowNanos) {
    if (Math.abs(nowNanos - checkedNanos) < INTERVAL_NANOS) {
      return;
    }
    checkedNanos = nowNanos;
    Map<String, Seen> next = new HashMap<>();
    Set<String> slow = new HashSet<>();
    for (Presence other : others.get()) {
      Seen before = seen.get(other.node());
      Seen now =
          before != null && before.applied == other.applied()
              ? before
              : new Seen(other.applied(), nowNanos);
      next.put(other.node(), now);
      if (other.isServing()
          && other.applied() != Presence.UNKNOWN
          && nowNanos - now.nanos < STUCK.toNanos()
          && isFarBehind(other.applied(), nowNanos)) {
        slow.add(other.node());
      }
    }
    seen = next;
    names = Set.copyOf(slow);
  }

  private boolean isFarBehind(long applied, long nowNanos) {
    Map.Entry<Long, Mark> missing = marks.higherEntry(applied);
    return missing != null
        && (nowNanos - missing.getValue().nanos > LAG_MAX.toNanos()
            || bytes - missing.getValue().bytes > LAG_BYTES_MAX);
  }

  /// Whether this node should delay its next log entry because another node is slow.
  ///
  /// @param sinceNanos the time since this node sent its last log entry
  public boolean holdsBack(long sinceNanos) {
    return !names.isEmpty() && sinceNanos < HOLD_MAX.toNanos();
  }

  public Set<String> names() {
    return names;
  }
}
