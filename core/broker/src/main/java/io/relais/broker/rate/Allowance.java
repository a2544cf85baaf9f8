package io.relais.broker.rate;

import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The limits of one client, user, address or listener. Null means unlimited.
///
/// Owner: any loop. `connections` and `waits` change only inside the map that contains them.
final class Allowance {
  final @Nullable Rate connects;
  final @Nullable Rate messages;
  final @Nullable Rate messageBytes;
  final @Nullable Rate subscribes;
  int connections; // that use it
  boolean waits; // to be looked at again, and forgotten

  /// What is limited. Nodes send each other the position in this list.
  enum Kind {
    CONNECTS,
    MESSAGES,
    MESSAGE_BYTES,
    SUBSCRIBES
  }

  /// @param report is told how much was used, for the other nodes; null: nobody is
  Allowance(RateLimits limits, int loops, @Nullable ObjLongConsumer<Kind> report) {
    this.connects = rate(Kind.CONNECTS, limits.connections(), loops, report);
    this.messages = rate(Kind.MESSAGES, limits.messages(), loops, report);
    this.messageBytes = rate(Kind.MESSAGE_BYTES, limits.messageBytes(), loops, report);
    this.subscribes = rate(Kind.SUBSCRIBES, limits.subscribes(), loops, report);
  }

  private static @Nullable Rate rate(
      Kind kind, long perSecond, int loops, @Nullable ObjLongConsumer<Kind> report) {
    return perSecond == 0
        ? null
        : new Rate(perSecond, loops, report == null ? null : nanos -> report.accept(kind, nanos));
  }

  /// Counts use on another node.
  void pay(Kind kind, long nanos, long nowMillis) {
    Rate rate =
        switch (kind) {
          case CONNECTS -> connects;
          case MESSAGES -> messages;
          case MESSAGE_BYTES -> messageBytes;
          case SUBSCRIBES -> subscribes;
        };
    if (rate != null) {
      rate.pay(nanos, nowMillis);
    }
  }

  boolean mayConnect(long nowMillis) {
    return connects == null || connects.take(nowMillis);
  }

  boolean isQuiet(long nowMillis) {
    return isQuiet(connects, nowMillis)
        && isQuiet(messages, nowMillis)
        && isQuiet(messageBytes, nowMillis)
        && isQuiet(subscribes, nowMillis);
  }

  private static boolean isQuiet(@Nullable Rate rate, long nowMillis) {
    return rate == null || rate.isQuiet(nowMillis);
  }
}
