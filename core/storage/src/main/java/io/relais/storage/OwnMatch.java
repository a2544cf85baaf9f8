package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How the subscriptions of one session take a message that is only for it.
///
/// @param ids their subscription identifiers
public record OwnMatch(int qos, int[] ids) {
  /// @return null if none matches. Shared ones and replays do not count
  public static @Nullable OwnMatch of(Collection<StoredSubscription> all, Message message) {
    List<StoredSubscription> found =
        all.stream()
            .filter(
                subscription ->
                    !subscription.filter().isShared()
                        && subscription.filter().kind() != SubscriptionFilter.Kind.REPLAY
                        && Topics.matches(subscription.filter().filter(), message.topic()))
            .toList();
    return found.isEmpty()
        ? null
        : new OwnMatch(
            Math.min(
                message.qos(),
                found.stream().mapToInt(StoredSubscription::qos).max().orElseThrow()),
            found.stream()
                .mapToInt(StoredSubscription::id)
                .filter(id -> id != 0)
                .sorted()
                .toArray());
  }
}
