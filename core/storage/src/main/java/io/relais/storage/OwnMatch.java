package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of matching a message that is addressed to a single session against that session's
/// subscriptions.
///
/// @param ids the identifiers of the matching subscriptions
public record OwnMatch(int qos, int[] ids) {
  /// @return null if no subscription matches. Shared and `$replay` subscriptions are ignored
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
