package io.relais.broker.routing;

import org.jspecify.annotations.Nullable;

/// Caches the routes (matching subscribers) of recently used topics. For a cached topic, the broker
/// need not validate its UTF-8, create a string or search the subscription trees.
///
/// A topic is cached only on its second cache miss, and only if no other topic has missed in the
/// same slot since the first. So if clients publish to 100,000 random topics, almost nothing is
/// cached, and the heap does not fill with routes that are never needed again.
///
/// Owner: the loop. Limits: [#SLOTS] topics of up to [#TOPIC_BYTES_MAX] bytes. A new topic replaces
/// the topic that was cached in the same slot.
public final class RouteCache {
  private static final int SLOTS = 1 << 13;
  private static final int TOPIC_BYTES_MAX = 1024; // longer topics are not cached

  private final Router router;
  private final @Nullable Route[] slots = new Route[SLOTS];
  // the hash of the topic in each slot, so that a miss is detected without reading the `Route`
  // object
  private final int[] hashes = new int[SLOTS];
  private final int[] seen = new int[SLOTS]; // per slot, the hash of the last topic that missed

  RouteCache(Router router) {
    this.router = router;
  }

  /// @return a valid route, or null if the topic is not in the cache
  public @Nullable Route find(byte[] array, int start, int end) {
    int hash = hash(array, start, end);
    int slot = slot(hash);
    Route route = hashes[slot] == hash ? slots[slot] : null;
    if (route == null || !route.hasTopic(array, start, end)) {
      return null;
    }
    if (!router.isValid(route)) {
      route = router.renewed(route);
      slots[slot] = route;
    }
    return route;
  }

  /// Returns the route of a topic, and computes it on a cache miss.
  ///
  /// @param bytes the topic in UTF-8. The cache may keep this array
  public Route of(String topic, byte[] bytes) {
    Route known = find(bytes, 0, bytes.length);
    if (known != null) {
      return known;
    }
    Route route = router.route(topic, bytes);
    if (bytes.length <= TOPIC_BYTES_MAX) {
      int hash = hash(bytes, 0, bytes.length);
      int slot = slot(hash);
      if (seen[slot] == hash) {
        slots[slot] = route;
        hashes[slot] = hash;
      }
      seen[slot] = hash;
    }
    return route;
  }

  /// Whether a route is still up to date.
  public boolean isValid(Route route) {
    return router.isValid(route);
  }

  private static int hash(byte[] array, int start, int end) {
    int hash = end - start;
    for (int i = start; i < end; i++) {
      hash = 31 * hash + array[i];
    }
    return hash * 0x9E3779B9;
  }

  private static int slot(int hash) {
    return hash >>> 19;
  }
}
