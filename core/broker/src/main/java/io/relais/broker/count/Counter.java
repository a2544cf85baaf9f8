package io.relais.broker.count;

import io.relais.protocol.ReasonCode;
import java.util.Locale;

/// The counters of a node. Metric names are derived from the names of these constants.
public enum Counter {
  BYTES_RECEIVED("MQTT bytes received from clients"),
  BYTES_SENT("MQTT bytes sent to clients"),
  PACKETS_RECEIVED("Packets of any type received from clients"),
  PACKETS_SENT("Packets of any type sent to clients"),
  PUBLISH_RECEIVED("Messages that clients have published"),
  PUBLISH_SENT("Messages that were sent to subscribers"),
  PUBLISH_BYTES_RECEIVED("Payload bytes that clients have published"),
  PUBLISH_BYTES_SENT("Payload bytes that were sent to subscribers"),
  CONNECTIONS_OPENED("Connections that reached the MQTT layer"),
  CONNECTIONS_ACCEPTED("Clients that were accepted"),
  CONNECTIONS_CLOSED("Connections that have ended"),
  SESSIONS_CLOSED("Accepted clients that have disconnected"),
  SESSIONS_TAKEN_OVER("Connections closed because a new connection used the same client ID"),
  SESSIONS_EXPIRED("Stored sessions that have expired"),
  SUBSCRIPTIONS_MADE("Subscriptions created or resumed by connected clients"),
  SUBSCRIPTIONS_ENDED("Subscriptions that have ended, or whose client has disconnected"),
  SHARED_SUBSCRIPTIONS_MADE("Shared subscriptions created or resumed by connected clients"),
  SHARED_SUBSCRIPTIONS_ENDED(
      "Shared subscriptions that have ended, or whose client has disconnected"),
  REFUSED_CONNECTS("Clients that were refused, for any reason"),
  BANNED_CONNECTS("Clients that were refused because of a ban"),
  DENIED_CONNECTS("Clients whose client ID was denied by the access rules or their token"),
  LOGINS_WRONG("Logins with wrong or missing credentials"),
  LOGINS_GUESSING("Logins that were refused after too many wrong passwords"),
  LOGINS_BUSY("Logins that were refused because too many were waiting"),
  LOGINS_UNDECIDED(
      "Logins for which a service, a directory or the token signing keys were unavailable"),
  LOGINS_ABANDONED("Logins whose client disconnected before the response"),
  STORE_REFUSED_CONNECTS(
      "Clients refused because there was no room for their connection, session or will"),
  STORE_REFUSED_SUBSCRIBES("Subscriptions refused because there was no room"),
  STORE_REFUSED_PUBLISHES("QoS 1 and 2 messages that the store refused, also counted as dropped"),
  MALFORMED_PACKETS("Packets that violated the protocol"),
  KEEP_ALIVE_TIMEOUTS("Clients disconnected by a keep-alive timeout"),
  RATE_LIMITED_CONNECTS("Clients refused by a rate limit"),
  RATE_LIMITED_SUBSCRIBES("Subscriptions refused by a rate limit"),
  RATE_LIMITED_READS("Pauses in reading from a client because of a rate limit"),
  CROWDED_OUT_CONNECTS("Connections that were closed before their login to free memory"),
  CROWDED_OUT_SENDERS("Connections that were closed in the middle of a packet to free memory"),
  CROWDED_OUT_CLIENTS("Clients that were disconnected to free memory for stored sessions"),
  CROWDED_OUT_READERS("Clients that were not reading and were disconnected to free memory"),
  PUBLISH_REFUSED("Messages and wills refused by an access rule or a limit"),
  PUBLISH_UNMATCHED("Messages that matched no subscription"),
  PUBLISH_NOT_UPGRADED("Messages that kept QoS 0 because the store had no room or no majority"),
  DROPPED_QUEUE_FULL,
  DROPPED_STORE_FULL,
  DROPPED_DISK_FULL,
  DROPPED_EXPIRED,
  DROPPED_TOO_LARGE,
  DROPPED_SLOW_CONSUMER,
  DROPPED_NOT_AUTHORIZED,
  DROPPED_NO_MEMBER,
  DROPPED_SESSION_ENDED,
  DROPPED_NODE_BEHIND,
  DROPPED_NOT_RECORDED,
  DROPPED_QUEUE_DELETED,
  DROPPED_REPLAY_BEHIND,
  DROPPED_EVENTS,
  DROPPED_WILL_OUTDATED,
  DROPPED_TENANT_FULL,
  DROPPED_NO_ROOM;

  public static final Counter[] ALL = values();

  private final String meaning;

  /// Creates a counter for the messages that were dropped for one reason.
  Counter() {
    this("Messages that were not delivered");
  }

  Counter(String meaning) {
    this.meaning = meaning;
  }

  /// Returns the help text of this counter's metric.
  public String meaning() {
    return meaning;
  }

  public static Counter of(io.relais.storage.DropReason reason) {
    return switch (reason) {
      case QUEUE_FULL -> DROPPED_QUEUE_FULL;
      case STORE_FULL -> DROPPED_STORE_FULL;
      case DISK_FULL -> DROPPED_DISK_FULL;
      case EXPIRED -> DROPPED_EXPIRED;
      case TOO_LARGE -> DROPPED_TOO_LARGE;
      case SLOW_CONSUMER -> DROPPED_SLOW_CONSUMER;
      case NOT_AUTHORIZED -> DROPPED_NOT_AUTHORIZED;
      case NO_MEMBER -> DROPPED_NO_MEMBER;
      case NOT_RECORDED -> DROPPED_NOT_RECORDED;
      case NODE_BEHIND -> DROPPED_NODE_BEHIND;
      case SESSION_ENDED -> DROPPED_SESSION_ENDED;
      case TENANT_FULL -> DROPPED_TENANT_FULL;
      case NO_ROOM -> DROPPED_NO_ROOM;
      case WILL_OUTDATED -> DROPPED_WILL_OUTDATED;
    };
  }

  /// Returns the counter for logins that were refused with this reason code.
  public static Counter ofRefusedLogin(ReasonCode reason) {
    return switch (reason) {
      case SERVER_BUSY -> LOGINS_BUSY;
      case CONNECTION_RATE_EXCEEDED -> LOGINS_GUESSING;
      case SERVER_UNAVAILABLE -> LOGINS_UNDECIDED;
      default -> LOGINS_WRONG;
    };
  }

  /// Whether this is one of the `DROPPED_` counters, which count dropped messages by reason.
  public static boolean isDrop(Counter counter) {
    return counter.ordinal() >= DROPPED_QUEUE_FULL.ordinal();
  }

  /// Returns the drop reason as it appears in metrics and the API, such as `queue-full`.
  public String reason() {
    return name().substring("DROPPED_".length()).toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
