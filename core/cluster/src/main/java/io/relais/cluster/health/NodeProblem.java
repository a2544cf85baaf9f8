package io.relais.cluster.health;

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

  /// What happens to a damaged member of a cluster with this many voters.
  public static String repairAdvice(int voters) {
    return voters > 2
        ? "the node exits when the other nodes can form a majority, and copies their data at its next start; check its disk and memory"
        : "the cluster has no majority without this node, so it may not recover by itself; if it stays down, stop the intact node and run `relais cluster recover` there; check the damaged node's disk and memory";
  }
}
