package io.relais.features.acme;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets one node at a time order a certificate, and makes all wait after a failure. Attempts are
/// numbered, and the store lets only one node create each number.
///
/// Owner: the thread `relais-acme`. Any thread may ask for the [#problem].
final class Attempts {
  /// Let's Encrypt allows five failures, and then one more every twelve minutes.
  private static final Backoff BACKOFF = new Backoff(Duration.ofMinutes(1), Duration.ofMinutes(64));

  /// @param node the one that is ordering; null: the attempt has ended
  /// @param nextAt when another may begin
  /// @param failures how many have failed in a row
  /// @param problem why the last of them failed
  record Attempt(
      long number, @Nullable String node, Instant nextAt, int failures, @Nullable String problem) {}

  private final DocumentCollection<Attempt> stored;
  private final Clock clock;
  private final String node;
  private final String prefix;
  private final long lastBeforeStart;

  Attempts(DocumentStore store, String certificateId, Clock clock) {
    this.clock = clock;
    this.stored = new DocumentCollection<>(store, "acme-attempts", Attempt.class);
    this.node = store.node();
    this.prefix = certificateId + "/";
    this.lastBeforeStart = last().number;
  }

  private String id(long number) {
    return prefix + HexFormat.of().toHexDigits(number);
  }

  private Attempt last() {
    String id = stored.ids().floor(id(Long.MAX_VALUE));
    Attempt last = id == null || !id.startsWith(prefix) ? null : stored.get(id);
    return last == null ? new Attempt(0, null, Instant.EPOCH, 0, null) : last;
  }

  /// A problem from before the start does not count, because the settings may have changed.
  @Nullable String problem() {
    Attempt last = last();
    return last.number == lastBeforeStart ? null : last.problem;
  }

  /// A restart ends the pause, because it usually follows a repair.
  ///
  /// @param timeout when other nodes may take over
  /// @return null if it is too early, or another node is first
  @Nullable Attempt begin(Duration timeout) {
    Attempt last = last();
    Instant now = clock.instant();
    boolean hasRestarted =
        last.number == lastBeforeStart && (last.node == null || last.node.equals(node));
    if (now.isBefore(last.nextAt) && !hasRestarted) {
      return null;
    }
    var own = new Attempt(last.number + 1, node, now.plus(timeout), last.failures, problem());
    // A node that was far behind may create a number that was dropped already.
    if (!stored.create(id(own.number), own) || last().number != own.number) {
      return null;
    }
    stored.dropAll(List.copyOf(stored.ids().subSet(prefix, id(own.number))));
    return own;
  }

  void succeeded(Attempt own) {
    stored.put(id(own.number), new Attempt(own.number, null, clock.instant(), 0, null));
  }

  /// @param notBefore as the authority has asked
  void failed(Attempt own, String why, Instant notBefore) {
    // A random part would make the pause shorter than the authority allows.
    Instant due = clock.instant().plus(BACKOFF.limit(own.failures + 1));
    Instant next = Collections.max(List.of(due, notBefore)).truncatedTo(ChronoUnit.SECONDS);
    String problem =
        "%s (tried by %s; next attempt at %s, or after a restart)".formatted(why, node, next);
    stored.put(id(own.number), new Attempt(own.number, null, next, own.failures + 1, problem));
  }
}
