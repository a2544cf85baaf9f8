package io.relais.cluster.ordering;

import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.ordering.Requests.Request;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Receipt;
import io.relais.runtime.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A log entry that this node has sent, and that has not appeared in the replicated log yet. The
/// entry is resent if it was refused, or if a new leader was elected. A timeout is only the last
/// resort, because a large entry takes a long time on a slow network.
///
/// Owner: the applier. Another thread sends the entry, and any thread may read the final fields.
final class Proposal {
  private static final long RETRY_MILLIS_MIN = 10;
  private static final long UNKNOWN_MILLIS = 1_000;
  private static final long TAKEN_MILLIS = 5_000;

  // The lowest network speeds that are expected. The resend timeouts UNKNOWN_MILLIS and
  // TAKEN_MILLIS are extended by the time that the log entry takes to send at these speeds.
  private static final int UNKNOWN_BYTES_PER_MILLI = 1_000;
  private static final int TAKEN_BYTES_PER_MILLI = 100;

  /// The leader and the term at the start of an attempt to send the entry.
  private record Attempt(@Nullable String leader, long term) {}

  final long sequence;
  final List<Request> requests;
  final long createdNanos;
  private final Clock clock;
  private final byte[] bytes;
  private Attempt attempt = new Attempt(null, 0);
  private volatile long resendAtNanos;
  private volatile boolean isSending;

  Proposal(long sequence, byte[] bytes, List<Request> requests, Clock clock) {
    this.clock = clock;
    this.createdNanos = clock.nanos();
    this.sequence = sequence;
    this.bytes = bytes;
    this.requests = requests;
  }

  /// Tries to send the entry on the calling thread, which saves two thread switches. Does not wait
  /// for the leader's response ([Receipt]), because the entry usually appears in the log first.
  ///
  /// @return false if the entry was not sent, so the caller must call [#send]
  boolean offer(ReplicatedLog log, PeerView peers) {
    String leader = log.leader();
    attempt = new Attempt(leader, log.term());
    resendAtNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS_MIN);
    return leader != null && peers.offerEntry(leader, bytes);
  }

  void send(ReplicatedLog log, Executor sender) {
    attempt = new Attempt(log.leader(), log.term());
    isSending = true;
    sender.execute(
        () -> {
          Receipt receipt = Receipt.UNKNOWN;
          try {
            receipt = log.propose(bytes);
          } finally {
            resendAtNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(timeout(receipt));
            isSending = false;
          }
        });
  }

  private long timeout(Receipt receipt) {
    return switch (receipt) {
      case TAKEN -> TAKEN_MILLIS + bytes.length / TAKEN_BYTES_PER_MILLI;
      case UNKNOWN -> UNKNOWN_MILLIS + bytes.length / UNKNOWN_BYTES_PER_MILLI;
      case REFUSED -> Math.clamp(waitedMillis() / 20, RETRY_MILLIS_MIN, UNKNOWN_MILLIS);
    };
  }

  long waitedMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - createdNanos);
  }

  /// If the log entry is still being sent to a node that is no longer the leader, returns that
  /// node. Otherwise returns null.
  @Nullable String formerLeader(ReplicatedLog log) {
    String leader = isSending ? log.leader() : null;
    return leader == null || leader.equals(attempt.leader) ? null : attempt.leader;
  }

  /// Whether the log entry must be resent now.
  boolean isLost(ReplicatedLog log) {
    if (isSending) {
      return false;
    }
    String leader = log.leader();
    return clock.nanos() - resendAtNanos > 0
        || leader != null
            && (!Objects.equals(leader, attempt.leader) || log.term() != attempt.term);
  }
}
