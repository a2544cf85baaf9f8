package io.relais.cluster.membership;

import io.relais.cluster.peer.Presence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Tells an operator what to do if the responding nodes with intact data are not a majority.
///
/// Owner: none, immutable.
public final class RecoveryAdvice {
  /// Describes the data that a responding node has.
  ///
  /// @param lastEntry the index of the last log entry that the node is known to have stored, or -1
  ///   if there is none
  public record Copy(String node, boolean isIntact, long lastEntry) {
    public static Copy of(Presence node) {
      return new Copy(
          node.node(),
          node.standing() == Presence.Standing.MEMBER && !node.health().isDamaged(),
          Math.max(node.applied(), node.health().lastEntryAtStart()));
    }
  }

  private final Set<String> voters;
  private final Set<String> silent;
  private final List<Copy> copies = new ArrayList<>(); // sorted newest first

  public RecoveryAdvice(Membership membership, Copy localCopy, Collection<Presence> others) {
    voters = membership.roster().voters();
    silent = new TreeSet<>(membership.roster().names());
    silent.remove(localCopy.node);
    others.forEach(other -> silent.remove(other.node()));
    copies.add(localCopy);
    others.stream().filter(membership::includes).map(Copy::of).forEach(copies::add);
    copies.sort(Comparator.comparingLong(Copy::lastEntry).reversed().thenComparing(Copy::node));
  }

  /// Whether the operator needs recovery advice. False while a cluster is being created, when no
  /// node has log entries yet.
  public boolean isNeeded() {
    return (copies.getFirst().lastEntry > 0 || copies.stream().noneMatch(Copy::isIntact))
        && 2 * copies.stream().filter(copy -> copy.isIntact && voters.contains(copy.node)).count()
            <= voters.size();
  }

  public boolean hasLostData() {
    return !copies.stream().allMatch(Copy::isIntact);
  }

  public String text() {
    String otherwise =
        silent.isEmpty()
            ? "All nodes are responding. If the lost data does not come back"
            : "Not responding: %s. Start these nodes first, because they may have newer data. Only if they are lost for good"
                .formatted(silent);
    Optional<Copy> best = copies.stream().filter(Copy::isIntact).findFirst();
    Copy newest = copies.getFirst();
    if (best.isEmpty()) {
      return "No responding node has intact data. If the nodes report read errors, fix their storage, and they check their files again. %s, %srestore a backup with `relais store restore`"
          .formatted(
              otherwise,
              newest.lastEntry < 0
                  ? ""
                  : "stop %s and run `relais cluster recover` there, with its data directory as the argument. If that fails or keeps too little, "
                      .formatted(newest.node));
    }
    String advice =
        "The nodes with intact data are not a majority, and %1$s has the newest data of them. %2$s, stop %1$s, run `relais cluster recover` on %1$s with its data directory as the argument, and follow the steps that it prints"
            .formatted(best.get().node, otherwise);
    return newest.lastEntry > best.get().lastEntry
        ? "%s. The damaged node %s had newer data, so first try that command on a copy of its data directory"
            .formatted(advice, newest.node)
        : advice;
  }
}
