package io.relais.cluster.peer;

/// An entry of the log that a node has applied. Applied entries are committed, so along one log,
/// terms and log times never decrease. Two milestones that violate this come from different logs.
///
/// @param logTimeMillis of the state, after the entry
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
