package io.relais.broker.rate;

import io.relais.broker.settings.RateConfiguration;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The token buckets of one client, user, address or listener. A null bucket means that there is no
/// limit.
///
/// Owner: any loop. `connections` and `isEvictionQueued` change only inside atomic operations of
/// the map that contains this object.
final class Allowance {
  final @Nullable AtomicTokenBucket connects;
  final @Nullable AtomicTokenBucket messages;
  final @Nullable AtomicTokenBucket messageBytes;
  final @Nullable AtomicTokenBucket subscribes;
  int connections; // number of connections that use this allowance
  boolean isEvictionQueued; // queued for an eviction check

  /// What a bucket limits. Nodes send each other the ordinals of these constants.
  enum Kind {
    CONNECTS,
    MESSAGES,
    MESSAGE_BYTES,
    SUBSCRIBES
  }

  /// @param report receives the usage that must be sent to the other nodes, or null if usage is not
  ///   shared
  Allowance(RateConfiguration limits, int loops, @Nullable ObjLongConsumer<Kind> report) {
    this.connects = rate(Kind.CONNECTS, limits.connections(), loops, report);
    this.messages = rate(Kind.MESSAGES, limits.messages(), loops, report);
    this.messageBytes = rate(Kind.MESSAGE_BYTES, limits.messageBytes(), loops, report);
    this.subscribes = rate(Kind.SUBSCRIBES, limits.subscribes(), loops, report);
  }

  private static @Nullable AtomicTokenBucket rate(
      Kind kind, long perSecond, int loops, @Nullable ObjLongConsumer<Kind> report) {
    return perSecond == 0
        ? null
        : new AtomicTokenBucket(
            perSecond, loops, report == null ? null : nanos -> report.accept(kind, nanos));
  }

  /// Removes tokens from one bucket, because another node has reported that it consumed them.
  ///
  /// @param nanos the amount of tokens, expressed as the time needed to refill them
  void chargeRemote(Kind kind, long nanos, long nowMillis) {
    AtomicTokenBucket rate =
        switch (kind) {
          case CONNECTS -> connects;
          case MESSAGES -> messages;
          case MESSAGE_BYTES -> messageBytes;
          case SUBSCRIBES -> subscribes;
        };
    if (rate != null) {
      rate.debit(nanos, nowMillis);
    }
  }

  boolean mayConnect(long nowMillis) {
    return connects == null || connects.tryConsume(nowMillis);
  }

  boolean isFull(long nowMillis) {
    return isFull(connects, nowMillis)
        && isFull(messages, nowMillis)
        && isFull(messageBytes, nowMillis)
        && isFull(subscribes, nowMillis);
  }

  private static boolean isFull(@Nullable AtomicTokenBucket rate, long nowMillis) {
    return rate == null || rate.isFull(nowMillis);
  }
}
