package io.relais.plugins.bridge;

import io.relais.connectors.BridgeRecord.Route;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maps the topics of one direction of a bridge. The QoS 1 and 2 messages that were queued for a
/// removed entry of `topics` are still mapped by that entry, unless a current entry matches them.
///
/// Owner: the thread that reads from the sender maps topics, and the bridge's thread does the rest.
final class Routes {
  /// A sender that has sent no QoS 1 or 2 message for this long has none queued.
  private static final Duration QUIET = Duration.ofSeconds(5);

  /// A sender that is never quiet has no more messages for removed entries after this long.
  private static final Duration UNUSED = Duration.ofDays(1);

  private final List<TopicMap> current;
  private final Clock clock;
  private volatile List<TopicMap> removed;
  private volatile long lastMessageNanos;
  private volatile long lastRemovedNanos;

  /// @param stored the routes in the bridge's record
  Routes(List<TopicMap> current, List<Route> stored, Clock clock) {
    this.current = current;
    this.clock = clock;
    List<String> filters = current.stream().map(TopicMap::filter).toList();
    removed =
        stored.stream()
            .map(route -> new TopicMap(route.pattern(), route.from(), route.to(), 2))
            .filter(map -> !filters.contains(map.filter()))
            .toList();
    restart();
  }

  /// Returns the routes to store, the newest first.
  List<Route> toStore() {
    return Stream.concat(current.stream(), removed.stream())
        .map(map -> new Route(map.pattern(), map.from(), map.to()))
        .toList();
  }

  /// @return the topic on the receiving broker, or null if no entry matches
  @Nullable String map(String topic, int qos) {
    String mapped = firstMatch(current, topic);
    if (removed.isEmpty() || qos == 0) {
      return mapped;
    }
    lastMessageNanos = clock.nanos();
    if (mapped == null) {
      mapped = firstMatch(removed, topic);
      if (mapped != null) {
        lastRemovedNanos = lastMessageNanos;
      }
    }
    return mapped;
  }

  private static @Nullable String firstMatch(List<TopicMap> maps, String topic) {
    for (TopicMap map : maps) {
      String mapped = map.apply(topic);
      if (mapped != null) {
        return mapped;
      }
    }
    return null;
  }

  /// Restarts the periods that [#canForgetRemoved] waits for, because the sender could not send.
  void restart() {
    lastMessageNanos = clock.nanos();
    lastRemovedNanos = lastMessageNanos;
  }

  /// Whether there are removed entries, and the sender has no more messages for them. MQTT does not
  /// tell how many messages a broker has queued.
  ///
  /// @param isIdle whether the sender has all its acknowledgements
  boolean canForgetRemoved(boolean isIdle) {
    long now = clock.nanos();
    if (!isIdle) {
      lastMessageNanos = now;
    }
    return !removed.isEmpty()
        && (now - lastMessageNanos >= QUIET.toNanos()
            || now - lastRemovedNanos >= UNUSED.toNanos());
  }

  void forgetRemoved() {
    removed = List.of();
  }
}
