package io.relais.plugins.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.leader.FollowerInfo;
import org.jspecify.annotations.Nullable;

/// The leader's [Sender] objects, each of which replicates the log to one follower. Senders for
/// removed nodes and from earlier terms may still be included.
///
/// Owner: any thread.
final class Followers {
  private final AtomicReference<@Nullable Throwable> readFailure = new AtomicReference<>();
  private final Map<String, Sender> senders = new ConcurrentHashMap<>();

  Sender add(Sender sender) {
    senders.put(sender.getFollowerId().toString(), sender);
    return sender;
  }

  Optional<Sender> of(String member) {
    return Optional.ofNullable(senders.get(member));
  }

  /// Whether any follower has not responded for at least `time`. Cheap enough to call for every
  /// entry.
  boolean isAnySilentFor(Duration time) {
    for (Sender sender : senders.values()) {
      if (sender.getFollower().getLastRpcResponseTime().elapsedTimeMs() >= time.toMillis()) {
        return true;
      }
    }
    return false;
  }

  List<FollowerInfo> all() {
    return senders.values().stream().map(Sender::getFollower).toList();
  }

  void onUnreadable(Throwable cause) {
    readFailure.set(cause);
  }

  /// Returns and clears the last error that a sender got when reading entries, or null if there was
  /// none since the last call.
  @Nullable Throwable takeReadFailure() {
    return readFailure.getAndSet(null);
  }
}
