package io.relais.broker.tenant;

import io.relais.broker.rate.RateLimits;
import io.relais.protocol.Mount;
import java.util.List;

/// Who belongs to a tenant, and its limits. For those, 0 means none.
///
/// @param evicts whether messages of its offline sessions are dropped at `storedBytes`
public record TenantSettings(
    String name,
    Mount mount,
    List<String> listeners,
    List<String> users,
    List<String> groups,
    int connections,
    int sessions,
    long storedBytes,
    RateLimits rates,
    int queues,
    boolean evicts) {
  /// As in release 1.1.0.
  public TenantSettings(
      String name,
      Mount mount,
      List<String> listeners,
      List<String> users,
      List<String> groups,
      int connections,
      int sessions,
      long storedBytes,
      RateLimits rates) {
    this(
        name, mount, listeners, users, groups, connections, sessions, storedBytes, rates, 0, false);
  }
}
