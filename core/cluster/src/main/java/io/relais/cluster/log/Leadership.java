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

/// Learns from the records of an [ExternalLog] which nodes are alive, and which one leads. The
/// server puts the entries in order, so the leader only does the work that one node does for all.
/// Two leaders at once cannot damage the state.
///
/// Each record names the highest [Claim] that its writer knows, so all nodes soon agree. A node
/// makes a higher claim if the leader is silent.
///
/// When a record of this node comes back, it has read everything that was written before it sent
/// that record. Silence counts only up to that moment. So a node that is behind, or cannot reach
/// the server, never takes another one for dead.
///
/// Owner: its monitor.
final class Leadership {
  /// A node whose own records stay away for this time knows no leader.
  static final Duration CONTACT = Duration.ofSeconds(3);

  /// Longer than [#CONTACT], so that a leader that is cut off stops before another one begins.
  static final Duration TAKE_OVER = Duration.ofSeconds(4);

  record Claim(long term, String node) {
    static final Claim NONE = new Claim(0, "");
    private static final Comparator<Claim> ORDER =
        Comparator.comparingLong(Claim::term).thenComparing(Claim::node);
  }

  private record Heard(long nanos, long keepFrom, Claim claim) {}

  private final String node;
  private final Supplier<Set<String>> members;
  private final Map<String, Heard> heard = new HashMap<>();
  private Claim claim = Claim.NONE;
  private boolean hadContact;
  private long contactSinceNanos;
  private long cameBackNanos; // when this node last read a record of its own
  private long knownUntilNanos; // when it had sent that record

  Leadership(String node, Supplier<Set<String>> members) {
    this.node = node;
    this.members = members;
  }

  /// @param isOwn whether this process has written it
  synchronized void onRecord(LogRecord record, boolean isOwn, long nowNanos) {
    if (Claim.ORDER.compare(record.claim(), claim) > 0) {
      claim = record.claim();
    }
    heard.put(record.node(), new Heard(nowNanos, record.keepFrom(), record.claim()));
    notifyAll();
    if (!isOwn) {
      return;
    }
    if (!hasContact(nowNanos)) {
      contactSinceNanos = nowNanos;
    }
    hadContact = true;
    cameBackNanos = nowNanos;
    knownUntilNanos = record.sentNanos();
    Set<String> all = members.get();
    heard.keySet().retainAll(all);
    if (all.contains(node) && (!all.contains(claim.node()) || isSilent(claim.node(), TAKE_OVER))) {
      handTo(node);
    }
  }

  /// The others learn of it from the next record of this node.
  synchronized void handTo(String next) {
    claim = new Claim(claim.term() + 1, next);
  }

  /// Waits until a node has written that it leads.
  ///
  /// @return false if it has not done so within [#CONTACT]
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
    Heard last = heard.get(other);
    return last != null && last.claim.equals(claim) && claim.node().equals(other);
  }

  synchronized Claim claim() {
    return claim;
  }

  synchronized @Nullable String leader(long nowNanos) {
    return hasContact(nowNanos) ? claim.node() : null;
  }

  private boolean hasContact(long nowNanos) {
    return hadContact && nowNanos - cameBackNanos < CONTACT.toNanos();
  }

  /// See [ReplicatedLog#silent].
  synchronized Set<String> silent(Duration since, long nowNanos) {
    return node.equals(leader(nowNanos))
        ? members.get().stream()
            .filter(member -> isSilent(member, since))
            .collect(Collectors.toSet())
        : Set.of();
  }

  private boolean isSilent(String other, Duration since) {
    Heard last = heard.get(other);
    long nanos = knownUntilNanos - contactSinceNanos;
    return Math.min(nanos, last == null ? nanos : knownUntilNanos - last.nanos) >= since.toNanos();
  }

  /// On the leader: the index of the first record that a running node still needs. Otherwise 0.
  ///
  /// It is also 0 while most nodes are gone. Without the log, too few disks would have the data.
  synchronized long neededFrom(long nowNanos) {
    List<Long> needs =
        heard.values().stream()
            .filter(seen -> nowNanos - seen.nanos < TAKE_OVER.toNanos())
            .map(Heard::keepFrom)
            .sorted()
            .toList();
    boolean mayDelete = node.equals(leader(nowNanos)) && 2 * needs.size() > members.get().size();
    return mayDelete ? needs.getFirst() : 0;
  }
}
