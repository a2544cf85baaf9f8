package io.relais.plugins.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.leader.FollowerInfo;
import org.jspecify.annotations.Nullable;

/// The senders of the leader. It can contain those of former members and terms.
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

  /// Cheap enough for each entry.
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

  /// Why a sender could not read its entries since the last call; null if all could.
  @Nullable Throwable takeReadFailure() {
    return readFailure.getAndSet(null);
  }
}
