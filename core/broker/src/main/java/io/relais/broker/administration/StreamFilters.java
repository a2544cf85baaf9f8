package io.relais.broker.administration;

import io.relais.cluster.Store;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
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

  private final String self;
  private final BooleanSupplier canDefer;
  private final Predicate<Set<String>> isInCharge;
  private final LongSupplier clockMillis;
  private Map<String, String> lastFilters = Map.of(); // of this node, by the name of the stream
  private Map<String, String> foreignFilters = Map.of(); // which this node may have to replace
  private long foreignSinceMillis;

  public StreamFilters(Store store) {
    this(
        store.requester(),
        () -> store.format() >= ClusterFormats.NINTH && store.hasQuorum(),
        store::isInCharge,
        store::logTimeMillis);
  }

  StreamFilters(
      String self,
      BooleanSupplier canDefer,
      Predicate<Set<String>> isInCharge,
      LongSupplier clockMillis) {
    this.self = self;
    this.canDefer = canDefer;
    this.isInCharge = isInCharge;
    this.clockMillis = clockMillis;
  }

  /// Returns the requests to submit, without the filters that this node must leave alone.
  public List<Command.WantedStream> defer(
      Function<String, @Nullable StreamState> streams, List<Command.WantedStream> requests) {
    List<Command.WantedStream> result = new ArrayList<>();
    Map<String, String> filters = new HashMap<>();
    for (Command.WantedStream request : requests) {
      filters.put(request.name(), request.filter());
      result.add(
          maySetFilter(streams.apply(request.name()), request.filter())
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
    if (stream == null || !canDefer.getAsBoolean()) {
      return true;
    }
    Set<String> configuring = new HashSet<>(stream.wanted().keySet());
    configuring.add(self);
    if (stream.filter().equals(filter)) {
      return configuring.size() == 1; // another node's edit could overtake the request
    }
    String last = lastFilters.get(stream.name());
    if (stream.filter().equals(last)) {
      return true; // the node that gets an API request applies the edit before the others
    }
    // Otherwise, this node may only be learning of an edit that a later one has replaced.
    boolean isStarting = last == null && stream.wanted().containsKey(self);
    boolean isOverdue = stream.filter().equals(foreignFilters.get(stream.name())) && isDelayOver();
    return (configuring.size() == 1 || isStarting || isOverdue) && isInCharge.test(configuring);
  }

  /// Whether this node must request its streams again. Call this at least once per second.
  ///
  /// @param configured returns this node's filter for a stream's name, or null if it has none
  public boolean areReplaced(
      Iterable<StreamState> streams, Function<String, @Nullable String> configured) {
    Map<String, String> foreign = new HashMap<>();
    for (StreamState stream : streams) {
      String filter = stream.hasEnded() ? null : configured.apply(stream.name());
      if (filter != null
          && !filter.equals(stream.filter())
          && isInCharge.test(stream.wanted().keySet())) {
        foreign.put(stream.name(), stream.filter());
      }
    }
    if (!foreign.equals(foreignFilters)) {
      foreignFilters = foreign;
      foreignSinceMillis = clockMillis.getAsLong();
    }
    return !foreign.isEmpty() && isDelayOver();
  }

  private boolean isDelayOver() {
    return clockMillis.getAsLong() - foreignSinceMillis >= DELAY_MILLIS;
  }
}
