package io.relais.cluster.state;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Milestone;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The entries by which other nodes can tell whether this node has applied the same log: the last
/// one, and the beginning of each recent term. A cluster that continues from older snapshots always
/// begins with a new term, so the fork is among them.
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
      // The indexes in between belong to entries of the log itself, which no node applies.
      add(List.of(new Milestone(at.term(), previous.index() + 1, logTimeMillis)));
    }
    last = new Milestone(at.term(), at.index(), logTimeMillis);
  }

  /// Adds the beginnings of terms, for example those that an earlier run has stored.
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

  /// Without the first checkpoint of a cluster, which is not an entry.
  public List<Milestone> all() {
    return Stream.concat(termStarts.stream(), Stream.of(last))
        .filter(milestone -> milestone.term() > 0)
        .toList();
  }
}
