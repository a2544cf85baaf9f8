package io.relais.rest.http;

import io.relais.rest.http.Refusals.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Limits the number of HTTP connections. At the limit, a new connection evicts the connection that
/// has waited longest for a complete, authenticated request. Normal requests arrive long before
/// their connection would be evicted, and clients that leave their requests incomplete cannot lock
/// out other clients.
///
/// Owner: any thread; the state is guarded by this object's lock.
final class ConnectionSlots {
  private final int max;
  private final int maxPerAddress;
  private final Set<HttpConnection> all = new HashSet<>();
  // the connections that may be evicted, oldest first
  private final Set<HttpConnection> replaceable = new LinkedHashSet<>();
  private final Map<String, Integer> countByAddress = new HashMap<>();

  public ConnectionSlots(int max, int maxPerAddress) {
    this.max = max;
    this.maxPerAddress = maxPerAddress;
  }

  /// The connection that must close, and the reason.
  record Leaving(HttpConnection connection, Reason reason) {}

  /// Registers a new connection.
  ///
  /// @return the connection that must close, which can be the new one, or null if none has to
  synchronized @Nullable Leaving enter(HttpConnection connection) {
    Leaving leaving = null;
    if (countByAddress.getOrDefault(connection.address(), 0) >= maxPerAddress) {
      leaving = new Leaving(oldest(connection.address(), connection), Reason.ADDRESS);
    } else if (all.size() >= max) {
      leaving = new Leaving(oldest(null, connection), Reason.CONNECTIONS);
    }
    if (leaving != null) {
      if (leaving.connection == connection) {
        return leaving;
      }
      leave(leaving.connection);
    }
    all.add(connection);
    replaceable.add(connection);
    countByAddress.merge(connection.address(), 1, Integer::sum);
    return leaving;
  }

  /// Returns the oldest connection that may be evicted, or `otherwise` if there is none.
  ///
  /// @param address the IPv4 address or IPv6 /64 network whose connections to consider (see
  ///   [AddressBlock]), or null to consider all connections
  private HttpConnection oldest(@Nullable String address, HttpConnection otherwise) {
    Iterator<HttpConnection> iterator = replaceable.iterator();
    while (iterator.hasNext()) {
      HttpConnection candidate = iterator.next();
      if (address == null || address.equals(candidate.address())) {
        return candidate;
      }
    }
    return otherwise;
  }

  /// Protects a connection from eviction while it handles the request of a signed-in user.
  synchronized void keep(HttpConnection connection) {
    replaceable.remove(connection);
  }

  /// Allows a connection to be evicted again, and moves it to the end of the eviction order.
  synchronized void release(HttpConnection connection) {
    replaceable.remove(connection);
    if (all.contains(connection)) {
      replaceable.add(connection);
    }
  }

  synchronized void leave(HttpConnection connection) {
    if (all.remove(connection)) {
      replaceable.remove(connection);
      countByAddress.computeIfPresent(
          connection.address(), (unused, count) -> count == 1 ? null : count - 1);
    }
  }

  synchronized Set<HttpConnection> all() {
    return Set.copyOf(all);
  }
}
