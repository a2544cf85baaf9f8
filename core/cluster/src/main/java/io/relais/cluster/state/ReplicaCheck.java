package io.relais.cluster.state;

import io.relais.runtime.Clock;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the state of this node with the state of the other nodes. Each log entry reports the
/// state digest that its sender had after an earlier entry.
///
/// Two different digests do not show which node is wrong. So a node that sees a different digest
/// reports its own digest for the same entry. A node is wrong only if a majority agrees on a
/// different digest. Only reports made since this node started are counted. Otherwise, nodes that
/// restart together could each be outvoted by the earlier runs of the others.
///
/// An outvoted node is declared wrong only after its own digest is in the log, because the node
/// then stops, and the other nodes need that digest to raise an alarm.
///
/// Owner: the applier. Any thread may call [#differing]. Limits: it remembers [#KEPT] entries.
public final class ReplicaCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaCheck.class);
  private static final int KEPT = 4_096;
  private static final int OWED_MAX = 8;
  private static final long SHOWN_NANOS = TimeUnit.HOURS.toNanos(1);

  /// The digest of a node's state after the entry with this index.
  public record Report(long index, long digest) {
    public static final Report NONE = new Report(-1, 0);
  }

  private static final class Applied {
    final Report localReport;
    final Map<String, Long> others = new TreeMap<>();
    // whether this node's digest for the log entry has been reported, or is queued in `owed`
    boolean isReported;
    boolean isInLog; // this node's report is in the log
    // the nodes of a majority that disagrees with this node's digest, or empty
    List<String> contradicting = List.of();

    Applied(Report localReport) {
      this.localReport = localReport;
    }
  }

  private final Clock clock;
  private final String node;
  private final Supplier<Set<String>> voters;
  private final LinkedHashMap<Long, Applied> recent = new LinkedHashMap<>();
  private final ArrayDeque<Report> owed = new ArrayDeque<>();
  private final Map<String, Long> differedNanos = new ConcurrentHashMap<>();

  /// @param voters supplies the nodes that count towards a majority
  public ReplicaCheck(String node, Supplier<Set<String>> voters, Clock clock) {
    this.clock = clock;
    this.node = node;
    this.voters = voters;
  }

  public void onApplied(long index, long digest) {
    recent.put(index, new Applied(new Report(index, digest)));
    if (recent.size() > KEPT) {
      recent.pollFirstEntry();
    }
  }

  /// Queues a report of this node's digest right after startup, so that a state that was restored
  /// from a damaged checkpoint is detected early.
  public void onStarted() {
    owed.add(nextReport());
  }

  public boolean owesReport() {
    return !owed.isEmpty();
  }

  /// Returns the report to include in this node's next log entry.
  public Report nextReport() {
    if (!owed.isEmpty()) {
      return owed.remove();
    }
    Map.Entry<Long, Applied> last = recent.lastEntry();
    if (last == null) {
      return Report.NONE;
    }
    last.getValue().isReported = true;
    return last.getValue().localReport;
  }

  /// Handles the digest that a node has reported in a log entry.
  ///
  /// @param isRecent false while this node replays old entries, in which case reports from other
  ///   nodes are ignored
  /// @return the nodes of the majority that contradicts this node's digest, or an empty list if
  ///   there is none
  public List<String> onReport(String from, Report report, boolean isRecent) {
    Applied applied = recent.get(report.index);
    if (applied == null) {
      return List.of();
    }
    if (from.equals(node)) {
      applied.isInLog |= report.equals(applied.localReport);
    } else if (isRecent) {
      compare(applied, from, report);
    }
    return applied.isInLog ? applied.contradicting : List.of();
  }

  private void compare(Applied applied, String from, Report report) {
    applied.others.put(from, report.digest);
    if (report.digest == applied.localReport.digest) {
      return;
    }
    if (!differing().contains(from)) {
      LOG.error(
          "After entry {}, the data on {} differs from the data on this node", report.index, from);
    }
    differedNanos.put(from, clock.nanos());
    if (!applied.isReported && owed.size() < OWED_MAX) {
      applied.isReported = true;
      owed.add(applied.localReport);
    }
    Set<String> currentVoters = voters.get();
    List<String> agreeing =
        applied.others.entrySet().stream()
            .filter(other -> other.getValue() == report.digest)
            .map(Map.Entry::getKey)
            .filter(currentVoters::contains)
            .toList();
    // Require at least two nodes, because a single node proves nothing.
    if (agreeing.size() > Math.max(1, currentVoters.size() / 2)) {
      applied.contradicting = agreeing;
    }
  }

  /// Returns the nodes whose data has differed from this node's data within the last hour.
  public Set<String> differing() {
    if (differedNanos.isEmpty()) {
      return Set.of();
    }
    differedNanos.values().removeIf(nanos -> clock.nanos() - nanos > SHOWN_NANOS);
    return Set.copyOf(differedNanos.keySet());
  }
}
