package io.relais.broker.session;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toUnmodifiableMap;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The named queues (`$queue` filters) that the configuration defines, by name.
///
/// Owner: any thread. A change replaces the whole map.
public final class ConfiguredQueues {
  private volatile Map<String, SubscriptionFilter> byName = Map.of();
  private volatile Set<String> shared = Set.of();

  /// @param sharedNames the names of the queues that `$share` subscriptions consume too
  public void set(List<SubscriptionFilter> queues, Set<String> sharedNames) {
    shared = Set.copyOf(sharedNames);
    byName =
        queues.stream()
            .collect(toUnmodifiableMap(queue -> requireNonNull(queue.group()), queue -> queue));
  }

  /// The configured queue with the same name as `queue`, or null.
  public @Nullable SubscriptionFilter withNameOf(SubscriptionFilter queue) {
    return byName.get(requireNonNull(queue.group()));
  }

  /// Returns the `$queue` filter that a `$share` filter stands for, or else `rewritten`. The
  /// configured filter may equal either form, because a tenant's filters get a prefix.
  public SubscriptionFilter resolve(SubscriptionFilter requested, SubscriptionFilter rewritten) {
    SubscriptionFilter queue =
        rewritten.kind() == SubscriptionFilter.Kind.SHARED && shared.contains(rewritten.group())
            ? withNameOf(rewritten)
            : null;
    return queue != null
            && (queue.filter().equals(requested.filter())
                || queue.filter().equals(rewritten.filter()))
        ? new SubscriptionFilter(
            SubscriptionFilter.Kind.QUEUE, rewritten.group(), rewritten.filter())
        : rewritten;
  }
}
