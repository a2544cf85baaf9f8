package io.relais.cluster;

/// Something that is wrong with a node which is not simply down.
///
/// @param message for the operator: what is wrong, and what to do
public record NodeProblem(Kind kind, String node, String message) {
  /// Each kind has its own alarm.
  public enum Kind {
    DAMAGED,
    DIVERGED,
    CLONED,
    /// Its disk makes this node refuse messages.
    FULL,
    STEPPED_ASIDE,
    SLOW
  }
}
