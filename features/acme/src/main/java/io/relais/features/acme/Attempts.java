package io.relais.features.acme;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Lets only one node at a time order a certificate, and makes all nodes back off after a failure.
/// A node starts an attempt by creating a record with the next attempt number in the store, which
/// lets only one node create that record.
///
/// Owner: the `relais-acme` thread. Any thread may call [#problem].
final class Attempts {
  /// The backoff delays that the Let's Encrypt integration guide recommends. The last delay
  /// repeats.
  private static final List<Duration> PAUSES =
      List.of(
          Duration.ofMinutes(1),
          Duration.ofMinutes(10),
          Duration.ofMinutes(100),
          Duration.ofDays(1));

  /// Let's Encrypt allows this many failures, and then one more after each [#REFILL].
  private static final int BURST = 5;

  private static final Duration REFILL = Duration.ofMinutes(12);
  private static final Duration RETRY_AFTER_MAX = Duration.ofDays(7);

  /// @param node the node that is ordering, or null if the attempt has ended
  /// @param nextAt when the next attempt may begin
  /// @param failures the number of consecutive failed attempts
  /// @param problem why the last failed attempt failed
  record Attempt(
      long number, @Nullable String node, Instant nextAt, int failures, @Nullable String problem) {}

  private final DocumentCollection<Attempt> stored;
  // when the CA allows the next attempt, even after a restart
  private final DocumentCollection<Instant> earliest;
  private final InstantSource clock;
  private final String node;
  private final String prefix;
  private final String namesId;
  private final long lastBeforeStart;

  /// @param namesId identifies the CA and the set of domains, which is the scope of the CA's rate
  ///   limits
  Attempts(DocumentStore store, String certificateId, String namesId, InstantSource clock) {
    this.namesId = namesId;
    this.earliest = new DocumentCollection<>(store, "acme-pauses", Instant.class);
    this.clock = clock;
    this.stored = new DocumentCollection<>(store, "acme-attempts", Attempt.class);
    this.node = store.node();
    this.prefix = certificateId + "/";
    this.lastBeforeStart = last().number;
  }

  private String id(long number) {
    return prefix + HexFormat.of().toHexDigits(number);
  }

  Attempt last() {
    String id = stored.ids().floor(id(Long.MAX_VALUE));
    Attempt last = id == null || !id.startsWith(prefix) ? null : stored.get(id);
    return last == null ? new Attempt(0, null, Instant.EPOCH, 0, null) : last;
  }

  /// Returns why the last attempt failed or why the next attempt must wait, or null if there is no
  /// problem. A failure from before this node started is ignored unless the CA still requires a
  /// wait, because the settings may have been fixed since.
  @Nullable String problem() {
    Attempt last = last();
    if (mustWait()) {
      return requireNonNullElse(
          last.problem, "the CA allows the next order at " + earliest.get(namesId));
    }
    return last.number == lastBeforeStart ? null : last.problem;
  }

  private boolean mustWait() {
    return clock.instant().isBefore(requireNonNullElse(earliest.get(namesId), Instant.EPOCH));
  }

  /// Starts an attempt. A restart ends the backoff, because a restart usually follows a fix.
  ///
  /// @param timeout the time after which other nodes may take over
  /// @param requestedAfter the number of the attempt whose backoff an operator has asked to end, or
  ///   null
  /// @return null if it is too early, or another node has started an attempt first
  @Nullable Attempt begin(Duration timeout, @Nullable Long requestedAfter) {
    Attempt last = last();
    Instant now = clock.instant();
    boolean hasRestarted =
        last.number == lastBeforeStart && (last.node == null || last.node.equals(node));
    boolean isRequested = last.node == null && Objects.equals(requestedAfter, last.number);
    if (mustWait() || (now.isBefore(last.nextAt) && !hasRestarted && !isRequested)) {
      return null;
    }
    var attempt = new Attempt(last.number + 1, node, now.plus(timeout), last.failures, problem());
    // Check that the new attempt is the latest. Old attempts are deleted, so a node that was far
    // behind can succeed in creating an old attempt number again.
    if (!stored.create(id(attempt.number), attempt) || last().number != attempt.number) {
      return null;
    }
    stored.dropAll(List.copyOf(stored.ids().subSet(prefix, id(attempt.number))));
    return attempt;
  }

  void succeeded(Attempt attempt) {
    stored.put(id(attempt.number), new Attempt(attempt.number, null, clock.instant(), 0, null));
  }

  /// Ends an attempt whose order is still in progress. The next attempt continues the order after
  /// `pause`.
  void paused(Attempt attempt, Duration pause) {
    stored.put(
        id(attempt.number),
        new Attempt(attempt.number, null, after(pause), attempt.failures, attempt.problem));
  }

  /// @param retryAfter the delay that the CA has requested
  /// @param maxBackoff the upper limit for the node's own backoff, so that a short-lived
  ///   certificate gets enough attempts
  void failed(Attempt attempt, String reason, Duration retryAfter, Duration maxBackoff) {
    Duration usual =
        Collections.min(
            List.of(PAUSES.get(Math.min(attempt.failures, PAUSES.size() - 1)), maxBackoff));
    Duration minDelay =
        Collections.max(List.of(retryAfter, attempt.failures + 1 < BURST ? Duration.ZERO : REFILL));
    Instant next = after(Collections.max(List.of(usual, minDelay, PAUSES.getFirst())));
    String sooner =
        ", or%s after a restart or `relais ctl acme renew`"
            .formatted(
                minDelay.isPositive()
                    ? " from " + after(minDelay).truncatedTo(ChronoUnit.SECONDS)
                    : "");
    String problem =
        "%s (tried by %s; next attempt at %s%s)"
            .formatted(
                reason,
                node,
                next.truncatedTo(ChronoUnit.SECONDS),
                minDelay.compareTo(usual) < 0 ? sooner : ", as requested by the CA");
    earliest.put(namesId, minDelay.isPositive() ? after(minDelay) : Instant.EPOCH);
    stored.put(
        id(attempt.number), new Attempt(attempt.number, null, next, attempt.failures + 1, problem));
  }

  private Instant after(Duration pause) {
    return clock.instant().plus(Collections.min(List.of(pause, RETRY_AFTER_MAX)));
  }
}
