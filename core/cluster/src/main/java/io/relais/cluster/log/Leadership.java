package io.relais.cluster.log;

import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Determines from the records of an [ExternalLog] which nodes are alive, and which node is the
/// leader. The external server orders the log entries, so the leader only performs the tasks that
/// one node does for the whole cluster. Two simultaneous leaders therefore cannot damage the stored
/// data.
///
/// A [Claim] names a leader and its term. Each record contains the highest claim that its writer
/// knows, so all nodes soon agree. If the leader is silent, a node claims the next term for itself.
///
/// When this node reads back one of its own records, it has read everything that was written before
/// it sent that record. The silence of other nodes is measured only up to that moment. So a node
/// that is behind, or cannot reach the server, never mistakes another node for dead.
///
/// Owner: guarded by this object's lock.
final class Leadership {
  /// If a node has read none of its own records back from the server for this long, it has lost
  /// contact with the server, and reports that there is no leader.
  static final Duration CONTACT = Duration.ofSeconds(3);

  /// How long the leader must be silent before another node takes over. This is longer than
  /// [#CONTACT], so that a leader that is cut off steps down first.
  static final Duration TAKE_OVER = Duration.ofSeconds(4);

  record Claim(long term, String node) {
    static final Claim NONE = new Claim(0, "");
    private static final Comparator<Claim> ORDER =
        Comparator.comparingLong(Claim::term).thenComparing(Claim::node);
  }

  private record LastRecord(long nanos, long keepFrom, Claim claim) {}

  private final String node;
  private final Supplier<Set<String>> members;
  private final Map<String, LastRecord> lastSeen = new HashMap<>();
  private Claim claim = Claim.NONE;
  private boolean hadContact;
  private long contactSinceNanos;
  private long readBackNanos; // when this node last read a record of its own
  // the send time of the newest own record that this node has read back from the log server
  private long knownUntilNanos;

  Leadership(String node, Supplier<Set<String>> members) {
    this.node = node;
    this.members = members;
  }

  /// @param isOwn whether this process wrote the record
  synchronized void onRecord(LogRecord record, boolean isOwn, long nowNanos) {
    if (Claim.ORDER.compare(record.claim(), claim) > 0) {
      claim = record.claim();
    }
    lastSeen.put(record.node(), new LastRecord(nowNanos, record.keepFrom(), record.claim()));
    notifyAll();
    if (!isOwn) {
      return;
    }
    if (!hasContact(nowNanos)) {
      contactSinceNanos = nowNanos;
    }
    hadContact = true;
    readBackNanos = nowNanos;
    knownUntilNanos = record.sentNanos();
    Set<String> all = members.get();
    lastSeen.keySet().retainAll(all);
    if (all.contains(node) && (!all.contains(claim.node()) || isSilent(claim.node(), TAKE_OVER))) {
      handTo(node);
    }
  }

  /// Makes the given node the leader. The other nodes learn this from the next record of this node.
  synchronized void handTo(String next) {
    claim = new Claim(claim.term() + 1, next);
  }

  /// Waits until the given node has written a record that confirms its leadership.
  ///
  /// @return false if the node has not done so within [#CONTACT]
  synchronized boolean awaitLeading(String next, Clock clock) throws InterruptedException {
    long endNanos = clock.nanos() + CONTACT.toNanos();
    while (!leads(next)) {
      long left = endNanos - clock.nanos();
      if (left <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return true;
  }

  private boolean leads(String other) {
    LastRecord last = lastSeen.get(other);
    return last != null && last.claim.equals(claim) && claim.node().equals(other);
  }

  synchronized Claim claim() {
    return claim;
  }

  synchronized @Nullable String leader(long nowNanos) {
    return hasContact(nowNanos) ? claim.node() : null;
  }

  private boolean hasContact(long nowNanos) {
    return hadContact && nowNanos - readBackNanos < CONTACT.toNanos();
  }

  /// On the leader, returns the members that have written no record for the given time. On other
  /// nodes, returns an empty set.
  synchronized Set<String> silent(Duration since, long nowNanos) {
    return node.equals(leader(nowNanos))
        ? members.get().stream()
            .filter(member -> isSilent(member, since))
            .collect(Collectors.toSet())
        : Set.of();
  }

  private boolean isSilent(String other, Duration since) {
    LastRecord last = lastSeen.get(other);
    long nanos = knownUntilNanos - contactSinceNanos;
    return Math.min(nanos, last == null ? nanos : knownUntilNanos - last.nanos) >= since.toNanos();
  }

  /// Returns the index of the first record that a running node still needs, or 0 if this node is
  /// not the leader.
  ///
  /// Also returns 0 unless a majority of the nodes is running. If the log were truncated then, too
  /// few disks would have the data.
  synchronized long neededFrom(long nowNanos) {
    List<Long> needs =
        lastSeen.values().stream()
            .filter(seen -> nowNanos - seen.nanos < TAKE_OVER.toNanos())
            .map(LastRecord::keepFrom)
            .sorted()
            .toList();
    boolean mayDelete = node.equals(leader(nowNanos)) && 2 * needs.size() > members.get().size();
    return mayDelete ? needs.getFirst() : 0;
  }
}
