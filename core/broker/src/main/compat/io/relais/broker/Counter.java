package io.relais.broker;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.count.Counter]
@Deprecated
public enum Counter {
  BYTES_RECEIVED,
  BYTES_SENT,
  PACKETS_RECEIVED,
  PACKETS_SENT,
  PUBLISH_RECEIVED,
  PUBLISH_SENT,
  PUBLISH_BYTES_RECEIVED,
  PUBLISH_BYTES_SENT,
  CONNECTIONS_OPENED,
  CONNECTIONS_ACCEPTED,
  CONNECTIONS_CLOSED,
  SESSIONS_CLOSED,
  SESSIONS_TAKEN_OVER,
  SESSIONS_EXPIRED,
  SUBSCRIPTIONS_MADE,
  SUBSCRIPTIONS_ENDED,
  SHARED_SUBSCRIPTIONS_MADE,
  SHARED_SUBSCRIPTIONS_ENDED,
  REFUSED_CONNECTS,
  BANNED_CONNECTS,
  MALFORMED_PACKETS,
  KEEP_ALIVE_TIMEOUTS,
  RATE_LIMITED_CONNECTS,
  RATE_LIMITED_SUBSCRIBES,
  RATE_LIMITED_READS,
  PUBLISH_REFUSED,
  PUBLISH_UNMATCHED,
  DROPPED_QUEUE_FULL,
  DROPPED_STORE_FULL,
  DROPPED_DISK_FULL,
  DROPPED_EXPIRED,
  DROPPED_TOO_LARGE,
  DROPPED_SLOW_CONSUMER,
  DROPPED_NOT_AUTHORIZED,
  DROPPED_NO_MEMBER,
  DROPPED_SESSION_ENDED,
  DROPPED_EVENTS;

  public static boolean isDrop(Counter counter) {
    return io.relais.broker.count.Counter.isDrop(counter.successor());
  }

  public String reason() {
    return successor().reason();
  }

  io.relais.broker.count.Counter successor() {
    return io.relais.broker.count.Counter.valueOf(name());
  }
}
