package io.relais.features.telemetry.history;

import io.relais.api.HistoryStatus;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether this node's history is complete, which means that no member has more, and which
/// member to copy from if it is not. It is given the results of comparisons and copies.
///
/// Owner: any thread; guarded by `this`. No method blocks.
final class Completeness {
  /// How long a comparison or a copy may make no progress before it counts as stalled.
  static final Duration STALL = Duration.ofSeconds(30);

  /// A member that has points that this node lacks.
  ///
  /// @param canReplace whether a copy of its history would lose nothing
  private record Fuller(
      NodeHistory history, Set<String> lacking, boolean canReplace, boolean hasAnswered) {}

  private final Clock clock;
  private final Map<String, Fuller> fuller = new TreeMap<>(); // by node
  // Measurements without a rule that were deleted here. A copy must not bring them back while the
  // other nodes are still deleting them.
  private final Set<String> deleted = new HashSet<>();
  private @Nullable NodeHistory local;
  private Set<Object> losses = Set.of();
  private boolean isCompared;
  private Set<String> silent = Set.of();
  private final Set<String> compared =
      new HashSet<>(); // the members that have answered since the last loss
  private final Set<String> unreachable =
      new TreeSet<>(); // the other members, if this history has losses
  private int partialSurveys; // in a row
  private long progressNanos;
  private @Nullable String copySource;
  private long copiedBytes;
  private long totalBytes;
  private long mostCopiedBytes;
  private @Nullable String problem;
  private boolean lacksRoom;

  Completeness(Clock clock) {
    this.clock = clock;
    progressNanos = clock.nanos();
  }

  /// @param setAside the folders of histories that this node has given up because of damage
  synchronized void onLocal(NodeHistory now, List<String> setAside) {
    Set<Object> found = new HashSet<>(setAside);
    found.addAll(now.missedEnds().entrySet());
    now.coverage()
        .parts()
        .forEach((name, part) -> part.gaps().forEach(gap -> found.add(Map.entry(name, gap))));
    if (!losses.containsAll(found)) {
      doubt();
      deleted.clear();
    } else if (local != null) {
      deleted.addAll(local.coverage().parts().keySet());
    }
    deleted.removeAll(now.coverage().parts().keySet());
    deleted.removeAll(now.progress().keySet());
    losses = found;
    local = now;
  }

  /// Records that this node's history could not be read.
  synchronized void onLocalFailure(String reason) {
    doubt();
    local = null;
    problem = reason;
  }

  private void doubt() {
    if (isCompared && fuller.isEmpty()) {
      progressNanos = clock.nanos();
    }
    isCompared = false;
    compared.clear();
  }

  /// Must follow [#onLocal]. A member that had more is remembered while it cannot be reached. A
  /// restart forgets that, so a history with losses is in doubt until every member has answered.
  synchronized void onSurvey(Survey survey) {
    NodeHistory own = local;
    if (own == null) {
      return;
    }
    if (status().state().equals(HistoryStatus.COMPLETE)
        || (fuller.isEmpty() && !survey.hasQuorum())) {
      progressNanos = clock.nanos();
    }
    List<Fuller> before = List.copyOf(fuller.values());
    fuller.clear();
    before.forEach(earlier -> compare(own, earlier.history, false));
    fuller.keySet().retainAll(survey.members());
    survey.answers().forEach(answer -> compare(own, answer, true));
    silent = survey.silent();
    survey.answers().forEach(answer -> compared.add(answer.node()));
    unreachable.clear();
    if (!losses.isEmpty()) {
      survey.unreachable().stream()
          .filter(member -> !compared.contains(member))
          .forEach(unreachable::add);
    }
    isCompared |= survey.hasQuorum() && silent.isEmpty() && unreachable.isEmpty();
    partialSurveys =
        fuller.isEmpty() || fuller.values().stream().anyMatch(Fuller::canReplace)
            ? 0
            : partialSurveys + 1;
    if (fuller.isEmpty()) {
      forgetCopy();
    }
  }

  private void compare(NodeHistory own, NodeHistory other, boolean hasAnswered) {
    Set<String> lacking = own.lackingFrom(other);
    lacking.removeAll(deleted);
    if (lacking.isEmpty() || other.node().equals(own.node())) {
      fuller.remove(other.node());
    } else {
      fuller.put(
          other.node(),
          new Fuller(other, lacking, !other.isDamaged() && other.includes(own), hasAnswered));
    }
  }

  /// Whether the other members should be asked now, without waiting for the next regular
  /// comparison.
  synchronized boolean wantsSurvey() {
    return !isCompared || !fuller.isEmpty();
  }

  /// Whether the next comparison will probably end the state `checking`.
  synchronized boolean isAboutToKnow() {
    return unreachable.isEmpty() && status().state().equals(HistoryStatus.CHECKING);
  }

  /// Returns the members whose history can replace this node's history.
  synchronized List<String> sources() {
    return fuller.values().stream()
        .filter(other -> other.canReplace && other.hasAnswered)
        .map(other -> other.history.node())
        .toList();
  }

  // ---- the copy

  synchronized void onCopyStarted(String source, long bytes) {
    copySource = source;
    totalBytes = bytes;
    lacksRoom = false;
  }

  /// Only bytes beyond those of earlier attempts are progress, so a copy that always fails stalls.
  synchronized void onReceived(long bytes) {
    copiedBytes = Math.min(totalBytes, copiedBytes + bytes);
    if (copiedBytes > mostCopiedBytes) {
      mostCopiedBytes = copiedBytes;
      progressNanos = clock.nanos();
    }
  }

  synchronized void onCopyFailed(String reason, boolean isDiskTooSmall) {
    endCopy();
    problem = reason;
    lacksRoom = isDiskTooSmall;
  }

  /// The state is `checking` until the new history has been compared.
  synchronized void onCopied() {
    endCopy();
    forgetCopy();
    local = null;
    isCompared = false;
    progressNanos = clock.nanos();
  }

  synchronized boolean isCopying() {
    return copySource != null;
  }

  private void endCopy() {
    copySource = null;
    copiedBytes = 0;
    totalBytes = 0;
  }

  private void forgetCopy() {
    mostCopiedBytes = 0;
    problem = null;
    lacksRoom = false;
  }

  // ---- the result

  synchronized HistoryStatus status() {
    if (copySource != null) {
      return copying(copySource);
    }
    if (local == null) {
      return checking();
    }
    Fuller source =
        fuller.values().stream()
            .filter(Fuller::canReplace)
            .max(Comparator.comparing(Fuller::hasAnswered))
            .orElse(null);
    if (source != null) {
      return copying(source.history.node());
    }
    if (!fuller.isEmpty()) {
      // Nodes answer at slightly different times, so one comparison can mislead while they note
      // gaps.
      return partialSurveys > 1 ? partial(fuller.values().iterator().next()) : checking();
    }
    if (local.isDamaged()) {
      return new HistoryStatus(
          HistoryStatus.DAMAGED,
          null,
          0,
          0,
          "the history of %s is damaged; see the history-damaged alarm".formatted(local.node()));
    }
    // Without a sign of loss, a node does not wait for the others before it trusts its history.
    return isCompared || (losses.isEmpty() && !local.isEmpty())
        ? new HistoryStatus(HistoryStatus.COMPLETE, null, 0, 0, null)
        : checking();
  }

  private HistoryStatus checking() {
    if (local != null && !unreachable.isEmpty()) { // `node-gone` is the alarm for that
      return new HistoryStatus(
          HistoryStatus.CHECKING,
          null,
          0,
          0,
          "this node has missed points, and cannot compare its history with unreachable members (%s)"
              .formatted(Survey.listed(unreachable)));
    }
    String reason =
        local == null && problem != null
            ? ": " + problem
            : silent.isEmpty() ? "" : ": %s did not answer".formatted(Survey.listed(silent));
    // Waiting for a quorum is not a stall of the history, and has its own alarm.
    return new HistoryStatus(
        isStalled() && !reason.isEmpty() ? HistoryStatus.STALLED : HistoryStatus.CHECKING,
        null,
        0,
        0,
        "this node has not compared its history with that of the other nodes yet" + reason);
  }

  private HistoryStatus copying(String source) {
    // After the last byte, the node checks and syncs the copy, which reports no progress.
    boolean isFinishing = totalBytes > 0 && copiedBytes == totalBytes;
    if (isFinishing || !(lacksRoom || isStalled())) {
      return new HistoryStatus(
          HistoryStatus.COPYING,
          source,
          copiedBytes,
          totalBytes,
          "this node is still copying the history of " + source);
    }
    Fuller from = fuller.get(source);
    String reason =
        from != null && !from.hasAnswered
            ? source + " is unreachable"
            : problem == null ? "the copy does not advance" : problem;
    return new HistoryStatus(
        HistoryStatus.STALLED,
        source,
        copiedBytes,
        totalBytes,
        "this node cannot copy the fuller history of %s: %s".formatted(source, reason));
  }

  private static HistoryStatus partial(Fuller other) {
    return new HistoryStatus(
        HistoryStatus.PARTIAL,
        other.history.node(),
        0,
        0,
        "%1$s has points of %2$s that this node lacks, but the history of %1$s %3$s, so it cannot be copied"
            .formatted(
                other.history.node(),
                Survey.listed(other.lacking),
                other.history.isDamaged() ? "is damaged" : "lacks other points"));
  }

  private boolean isStalled() {
    return clock.nanos() - progressNanos > STALL.toNanos();
  }

  /// Returns why this node may lack points of the chosen measurements, or null if it has them all.
  synchronized @Nullable String doubtAbout(Predicate<String> isChosen) {
    Stream<String> doubted = fuller.values().stream().flatMap(other -> other.lacking.stream());
    if (local != null && !isCompared) {
      doubted = Stream.concat(doubted, local.progress().keySet().stream());
    }
    return local == null || doubted.anyMatch(isChosen) ? status().detail() : null;
  }
}
