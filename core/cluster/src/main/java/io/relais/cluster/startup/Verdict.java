package io.relais.cluster.startup;

import io.relais.cluster.membership.Membership;
import org.jspecify.annotations.Nullable;

/// The result of a [DataInspection].
///
/// @param membership null if the node has never belonged to a cluster, or that is unknown
/// @param lastEntry the last entry that the node is known to have stored; -1: none
/// @param reason what is wrong; empty if the data is intact
/// @param isReadError whether a file could not be read, so that a later inspection may succeed
public record Verdict(
    Kind kind,
    @Nullable Membership membership,
    long lastEntry,
    String reason,
    boolean isReadError) {
  public enum Kind {
    /// The node can start. It may also be empty.
    INTACT,
    /// The tables are damaged, but the node's checkpoint and log replace them.
    REBUILD,
    /// The node needs a copy of another node's data. Until then, it votes with its intact log.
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
