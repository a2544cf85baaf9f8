package io.relais.cluster.peer;

/// A log entry that a node has applied. Applied entries are committed, so within one log, neither
/// the term nor the timestamp ever decreases. Two milestones that violate this rule come from
/// different logs.
///
/// @param logTimeMillis the time on the store's clock after the entry was applied
public record Milestone(long term, long index, long logTimeMillis) {
  public boolean contradicts(Milestone other) {
    if (index == other.index) {
      return term != other.term;
    }
    Milestone earlier = index < other.index ? this : other;
    Milestone later = index < other.index ? other : this;
    return earlier.term > later.term || earlier.logTimeMillis > later.logTimeMillis;
  }
}
