package io.relais.broker.administration;

import io.relais.cluster.Store;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides whose filter a stream has if the nodes' configurations differ: that of the
/// [Store#isInCharge] node. The store keeps the filter of the last request, so the other nodes set
/// it only when it is edited, and the node in charge restores its filter if it does not get the
/// same edit.
///
/// Owner: one thread, or callers that hold the same lock.
public final class StreamFilters {
  /// A change reaches the nodes at different times, and must not be undone meanwhile.
  private static final long DELAY_MILLIS = 2_000;

  private final Store store;
  private Map<String, String> lastFilters = Map.of(); // of this node, by the name of the stream
  private long agreedMillis;

  public StreamFilters(Store store) {
    this.store = store;
    agreedMillis = store.logTimeMillis();
  }

  /// Returns the requests to submit, without the filters that this node must leave alone.
  public List<Command.WantedStream> defer(Streams streams, List<Command.WantedStream> requests) {
    List<Command.WantedStream> result = new ArrayList<>();
    Map<String, String> filters = new HashMap<>();
    for (Command.WantedStream request : requests) {
      filters.put(request.name(), request.filter());
      result.add(
          maySetFilter(streams.get(request.name()), request.filter())
              ? request
              : new Command.WantedStream(
                  request.name(),
                  request.id(),
                  Command.WantedStream.SAME_FILTER,
                  request.followers()));
    }
    lastFilters = filters;
    return result;
  }

  private boolean maySetFilter(@Nullable StreamState stream, String filter) {
    if (stream == null || store.format() < ClusterFormats.NINTH || !store.hasQuorum()) {
      return true;
    }
    Set<String> configuring = new HashSet<>(stream.wanted().keySet());
    configuring.add(store.requester());
    // The node that gets an API request applies the change before the other nodes learn of it.
    boolean isEdit =
        stream.filter().equals(lastFilters.get(stream.name())) && !stream.filter().equals(filter);
    return isEdit || store.isInCharge(configuring);
  }

  /// Whether this node must request its streams again. Call this at least once per second.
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
