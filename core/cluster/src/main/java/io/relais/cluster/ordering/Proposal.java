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

/// An entry that this node has sent, and that has not appeared in the log yet. It is sent again if
/// it was refused, or another leader was elected. A large entry on a slow network takes long, so
/// time alone is only the last resort.
///
/// Owner: the applier. Another thread sends, and any thread may read the final fields.
final class Proposal {
  private static final long RETRY_MILLIS_MIN = 10;
  private static final long UNKNOWN_MILLIS = 1_000;
  private static final long TAKEN_MILLIS = 5_000;

  // The slowest networks that the two times above allow for.
  private static final int UNKNOWN_BYTES_PER_MILLI = 1_000;
  private static final int TAKEN_BYTES_PER_MILLI = 100;

  /// @param leader and `term` when it began
  private record Attempt(@Nullable String leader, long term) {}

  final long sequence;
  final List<Request> requests;
  final long madeNanos;
  private final Clock clock;
  private final byte[] bytes;
  private Attempt attempt = new Attempt(null, 0);
  private volatile long againAtNanos;
  private volatile boolean isSending;

  Proposal(long sequence, byte[] bytes, List<Request> requests, Clock clock) {
    this.clock = clock;
    this.madeNanos = clock.nanos();
    this.sequence = sequence;
    this.bytes = bytes;
    this.requests = requests;
  }

  /// Tries to send it on this thread, which saves two switches of threads. It usually appears
  /// before anybody needs its receipt.
  boolean offer(ReplicatedLog log, PeerView peers) {
    String leader = log.leader();
    attempt = new Attempt(leader, log.term());
    againAtNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS_MIN);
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
            againAtNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(timeout(receipt));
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
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - madeNanos);
  }

  /// The node that it is still being sent to, although another one leads; null: there is none.
  @Nullable String formerLeader(ReplicatedLog log) {
    String leader = isSending ? log.leader() : null;
    return leader == null || leader.equals(attempt.leader) ? null : attempt.leader;
  }

  /// Whether it must be sent again now.
  boolean isLost(ReplicatedLog log) {
    if (isSending) {
      return false;
    }
    String leader = log.leader();
    return clock.nanos() - againAtNanos > 0
        || leader != null
            && (!Objects.equals(leader, attempt.leader) || log.term() != attempt.term);
  }
}
