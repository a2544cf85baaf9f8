package io.relais.cluster.health;

/// A problem of a node, other than the node being down.
///
/// @param message tells the operator what is wrong and what to do
public record NodeProblem(Kind kind, String node, String message) {
  /// Each kind has its own alarm.
  public enum Kind {
    DAMAGED,
    DIVERGED,
    CLONED,
    /// Another node's disk is nearly full, which makes this node refuse messages.
    FULL,
    STEPPED_ASIDE,
    SLOW
  }

  /// Returns advice for the operator on how a damaged node is repaired in a cluster with this many
  /// voters.
  public static String repairAdvice(int voters) {
    return voters > 2
        ? "the node exits when the other nodes can form a majority, and copies their data at its next start; check its disk and memory"
        : "the cluster has no majority without this node, so it may not recover by itself; if it stays down, stop the intact node and run `relais cluster recover` there; check the damaged node's disk and memory";
  }
}
