package io.relais.broker.administration;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides whose filter a stream has if the nodes' configurations differ: that of the
/// [Store#isInCharge] node. The store keeps the filter of the last request, so the other nodes
/// leave the leader's filter alone, and the node in charge restores its filter if necessary.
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

  /// Returns this node's requests, without the filters of the streams that the leader requests.
  public List<Command.WantedStream> deferToLeader(
      Streams streams, List<Command.WantedStream> requests) {
    ClusterView cluster = store.cluster();
    String leader = cluster == null ? null : cluster.leader();
    if (leader == null || leader.equals(store.node()) || store.format() < ClusterFormats.NINTH) {
      return requests;
    }
    return requests.stream()
        .map(
            request -> {
              StreamState stream = streams.get(request.name());
              return stream == null || !stream.wanted().containsKey(leader)
                  ? request
                  : new Command.WantedStream(
                      request.name(),
                      request.id(),
                      Command.WantedStream.SAME_FILTER,
                      request.followers());
            })
        .toList();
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
