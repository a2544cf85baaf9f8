package io.relais.features.telemetry.history;

import static java.util.Objects.requireNonNull;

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

  private enum State {
    /// This node's history has not been read since the start or a copy, or cannot be read.
    UNREAD,
    /// No member is known to have more, but not all have answered since the last loss.
    UNCOMPARED,
    /// No member has more.
    COMPARED,
    /// A member has more, and its history can replace this one.
    BEHIND,
    /// One comparison has found only fuller histories that cannot replace this one. That can
    /// mislead, because nodes answer at slightly different times while they note gaps.
    DIVERGING,
    /// A second comparison has confirmed [#DIVERGING].
    DIVERGED
  }

  private final Clock clock;
  private final CopyProgress copy = new CopyProgress();
  private final Map<String, Fuller> fuller = new TreeMap<>(); // by node
  private final Set<String> answered = new HashSet<>(); // the members, since the last loss
  private State state = State.UNREAD;
  private @Nullable NodeHistory local; // null exactly in the state UNREAD
  private Set<Object> losses = Set.of();
  private Survey lastSurvey = new Survey(Set.of(), List.of(), Set.of(), Set.of(), false);
  private long progressNanos;
  private @Nullable String problem;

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
    // The messages that were waiting for a removed rule no longer arrive.
    boolean hasLostRule =
        local != null && !now.progress().keySet().containsAll(local.progress().keySet());
    if (hasLostRule || !losses.containsAll(found)) {
      doubt();
    }
    if (state == State.UNREAD) {
      state = fuller.isEmpty() ? State.UNCOMPARED : stateWithFuller();
    }
    losses = found;
    local = now;
  }

  /// Records that this node's history could not be read.
  synchronized void onLocalFailure(String reason) {
    doubt();
    state = State.UNREAD;
    local = null;
    problem = reason;
  }

  private void doubt() {
    if (state == State.COMPARED) {
      state = State.UNCOMPARED;
      progressNanos = clock.nanos();
    }
    answered.clear();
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
    survey.answers().forEach(answer -> answered.add(answer.node()));
    lastSurvey = survey;
    if (fuller.isEmpty()) {
      state = state == State.COMPARED || isConclusive() ? State.COMPARED : State.UNCOMPARED;
      copy.forgetAttempts();
      problem = null;
    } else {
      state = stateWithFuller();
    }
  }

  private State stateWithFuller() {
    if (fuller.values().stream().anyMatch(Fuller::canReplace)) {
      return State.BEHIND;
    }
    return state == State.DIVERGING || state == State.DIVERGED ? State.DIVERGED : State.DIVERGING;
  }

  private boolean isConclusive() {
    return lastSurvey.hasQuorum() && lastSurvey.silent().isEmpty() && awaited().isEmpty();
  }

  /// Returns the unreachable members that may have the points that this history has lost.
  private Set<String> awaited() {
    Set<String> members = new TreeSet<>(losses.isEmpty() ? Set.of() : lastSurvey.unreachable());
    members.removeAll(answered);
    return members;
  }

  private void compare(NodeHistory own, NodeHistory other, boolean hasAnswered) {
    Set<String> lacking = own.lackingFrom(other);
    boolean canReplace = !lacking.isEmpty() && !other.isDamaged() && other.includes(own);
    if (!lacking.isEmpty() && !canReplace) {
      lacking = own.newlyLackingFrom(other);
    }
    if (lacking.isEmpty() || other.node().equals(own.node())) {
      fuller.remove(other.node());
    } else {
      fuller.put(other.node(), new Fuller(other, lacking, canReplace, hasAnswered));
    }
  }

  /// Whether the other members should be asked now, without waiting for the next regular
  /// comparison.
  synchronized boolean wantsSurvey() {
    return state != State.COMPARED;
  }

  /// Whether the next comparison will probably end the state `checking`.
  synchronized boolean isAboutToKnow() {
    return awaited().isEmpty() && status().state().equals(HistoryStatus.CHECKING);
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
    copy.onStarted(source, bytes);
  }

  /// Only bytes beyond those of earlier attempts are progress, so a copy that always fails stalls.
  synchronized void onReceived(long bytes) {
    if (copy.onReceived(bytes)) {
      progressNanos = clock.nanos();
    }
  }

  synchronized void onCopyFailed(String reason, boolean isDiskTooSmall) {
    copy.onEnded(isDiskTooSmall);
    problem = reason;
  }

  /// The state is `checking` until the new history has been compared.
  synchronized void onCopied() {
    copy.onEnded(false);
    copy.forgetAttempts();
    problem = null;
    state = State.UNREAD;
    local = null;
    progressNanos = clock.nanos();
  }

  synchronized boolean isCopying() {
    return copy.source() != null;
  }

  // ---- the result

  synchronized HistoryStatus status() {
    String source = copy.source();
    if (source != null) {
      return copying(source);
    }
    return switch (state) {
      case UNREAD, DIVERGING -> checking();
      case UNCOMPARED, COMPARED -> withoutFuller(requireNonNull(local));
      case BEHIND -> copying(bestSource());
      case DIVERGED -> partial(fuller.values().iterator().next());
    };
  }

  private String bestSource() {
    return fuller.values().stream()
        .filter(Fuller::canReplace)
        .max(Comparator.comparing(Fuller::hasAnswered))
        .orElseThrow()
        .history
        .node();
  }

  private HistoryStatus withoutFuller(NodeHistory own) {
    if (own.isDamaged()) {
      return new HistoryStatus(
          HistoryStatus.DAMAGED,
          null,
          0,
          0,
          "the history of %s is damaged; see the history-damaged alarm".formatted(own.node()));
    }
    // Without a sign of loss, a node does not wait for the others before it trusts its history.
    return state == State.COMPARED || (losses.isEmpty() && !own.isEmpty())
        ? new HistoryStatus(HistoryStatus.COMPLETE, null, 0, 0, null)
        : checking();
  }

  private HistoryStatus checking() {
    Set<String> unreachable = awaited();
    if (state != State.UNREAD && !unreachable.isEmpty()) { // `node-gone` is the alarm for that
      return new HistoryStatus(
          HistoryStatus.CHECKING,
          null,
          0,
          0,
          "this node has missed points, and cannot compare its history with unreachable members (%s)"
              .formatted(Survey.listed(unreachable)));
    }
    Set<String> silent = lastSurvey.silent();
    String reason =
        state == State.UNREAD && problem != null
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
    if (copy.isFinishing() || !(copy.lacksRoom() || isStalled())) {
      return new HistoryStatus(
          HistoryStatus.COPYING,
          source,
          copy.copiedBytes(),
          copy.totalBytes(),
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
        copy.copiedBytes(),
        copy.totalBytes(),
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
    if (local != null
        && (state == State.UNCOMPARED || (state != State.COMPARED && !isConclusive()))) {
      doubted = Stream.concat(doubted, local.progress().keySet().stream());
    }
    return local == null || doubted.anyMatch(isChosen) ? status().detail() : null;
  }
}
