package io.relais.cluster.state;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Milestone;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The log entries that let other nodes check whether this node has applied the same log: the last
/// entry, and the first entry of each recent Raft term. A cluster that is restored from older
/// snapshots always starts a new term, so if two logs diverge, they do so at one of these entries.
///
/// Owner: the applier writes, and any thread reads. Limits: [#TERMS_MAX] terms.
public final class Milestones {
  static final int TERMS_MAX = 32;

  private volatile List<Milestone> termStarts = List.of();
  private volatile Milestone last;

  Milestones(Position at, long logTimeMillis) {
    last = new Milestone(at.term(), at.index(), logTimeMillis);
  }

  void onApplied(Position at, long logTimeMillis) {
    Milestone previous = last;
    if (at.term() != previous.term()) {
      // Record the term as starting right after the previous applied entry. Any indexes between
      // that entry and this one belong to the log's internal entries, which no node applies.
      add(List.of(new Milestone(at.term(), previous.index() + 1, logTimeMillis)));
    }
    last = new Milestone(at.term(), at.index(), logTimeMillis);
  }

  /// Adds the first entries of terms, for example those that an earlier run has stored.
  public void add(List<Milestone> more) {
    List<Milestone> all =
        Stream.concat(termStarts.stream(), more.stream())
            .distinct()
            .sorted(Comparator.comparingLong(Milestone::index))
            .toList();
    termStarts = all.subList(Math.max(0, all.size() - TERMS_MAX), all.size());
  }

  public List<Milestone> termStarts() {
    return termStarts;
  }

  /// Returns all milestones, except those in term 0. That term marks the first checkpoint of a
  /// cluster, which is not a log entry.
  public List<Milestone> all() {
    return Stream.concat(termStarts.stream(), Stream.of(last))
        .filter(milestone -> milestone.term() > 0)
        .toList();
  }
}
