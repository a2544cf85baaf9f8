package io.relais.broker.administration;

import io.relais.cluster.Store;
import io.relais.storage.StreamState;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds out when a node must request its streams again. A stream has the filter of the last
/// request, but if the nodes' configurations differ, that of the [Store#isInCharge] node applies.
///
/// Owner: one thread, or callers that hold the same lock.
public final class StreamFilters {
  /// A change reaches the nodes at different times, and must not be undone meanwhile.
  private static final long DELAY_MILLIS = 2_000;

  private final Store store;
  private long agreedMillis;

  public StreamFilters(Store store) {
    this.store = store;
    agreedMillis = store.logTimeMillis();
  }

  /// Call this at least once per second.
  ///
  /// @param configured returns this node's filter for a stream's name, or null if it has none
  public boolean areReplaced(
      Iterable<StreamState> streams, Function<String, @Nullable String> configured) {
    for (StreamState stream : streams) {
      String filter = stream.hasEnded() ? null : configured.apply(stream.name());
      if (filter != null
          && !filter.equals(stream.filter())
          && store.isInCharge(stream.wanted().keySet())) {
        return store.logTimeMillis() - agreedMillis >= DELAY_MILLIS;
      }
    }
    agreedMillis = store.logTimeMillis();
    return false;
  }
}
