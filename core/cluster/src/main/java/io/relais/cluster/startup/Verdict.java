package io.relais.cluster.startup;

import io.relais.cluster.membership.Membership;
import org.jspecify.annotations.Nullable;

/// The result of a [DataInspection].
///
/// @param membership the stored membership, or null if it is unknown or the node has never belonged
///   to a cluster
/// @param lastEntry the index of the last entry that the node is known to have stored, or -1 if
///   there is none
/// @param reason what is wrong, or an empty string if the data is intact
/// @param isReadError whether a file could not be read, in which case a later inspection may
///   succeed
public record Verdict(
    Kind kind,
    @Nullable Membership membership,
    long lastEntry,
    String reason,
    boolean isReadError) {
  public enum Kind {
    /// The node can start. This includes a node without data.
    INTACT,
    /// The node's tables are damaged, but can be rebuilt from the node's checkpoint and log.
    REBUILD,
    /// The node needs a copy of another node's data, but its log is intact. So it still takes part
    /// in elections while it waits for the repair.
    WITNESS,
    /// The node needs a copy of another node's data, and must not vote.
    DAMAGED_LOG,
    /// No other node can repair the data, so the node refuses to start.
    UNUSABLE
  }

  public static Verdict intact(@Nullable Membership membership, long lastEntry) {
    return new Verdict(Kind.INTACT, membership, lastEntry, "", false);
  }

  public boolean needsCopy() {
    return kind == Kind.WITNESS || kind == Kind.DAMAGED_LOG;
  }
}
