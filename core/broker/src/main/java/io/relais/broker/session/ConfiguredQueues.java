package io.relais.broker.session;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toUnmodifiableMap;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The named queues (`$queue` filters) that the configuration defines, by name.
///
/// Owner: any thread. A change replaces the whole map.
public final class ConfiguredQueues {
  private volatile Map<String, SubscriptionFilter> byName = Map.of();

  public void set(List<SubscriptionFilter> queues) {
    byName =
        queues.stream()
            .collect(toUnmodifiableMap(queue -> requireNonNull(queue.group()), queue -> queue));
  }

  /// The configured queue with the same name as `queue`, or null.
  public @Nullable SubscriptionFilter withNameOf(SubscriptionFilter queue) {
    return byName.get(requireNonNull(queue.group()));
  }
}
