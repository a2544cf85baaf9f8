package io.relais.api;

/// What a tenant uses on all nodes together. For limits, 0 means none.
///
/// @param sessions the persistent ones
public record TenantStatus(
    String name,
    String mountPoint,
    int connections,
    int connectionsMax,
    int sessions,
    int sessionsMax,
    long storedBytes,
    long storedBytesMax,
    int queues,
    int queuesMax) {
  /// As in release 1.1.0.
  public TenantStatus(
      String name,
      String mountPoint,
      int connections,
      int connectionsMax,
      int sessions,
      int sessionsMax,
      long storedBytes,
      long storedBytesMax) {
    this(
        name,
        mountPoint,
        connections,
        connectionsMax,
        sessions,
        sessionsMax,
        storedBytes,
        storedBytesMax,
        0,
        0);
  }
}
