package io.relais.broker.rate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The token buckets that limit a connection: the buckets of its client ID, and the buckets that it
/// shares with other clients.
///
/// Owner: the connection's loop.
public final class Throttle {
  private static final AtomicTokenBucket[] NONE = {};
  private static final long MILLI_NANOS = 1_000_000;
  private static final long PAUSE_MILLIS_MIN = 10; // a shorter pause is not worth the overhead
  private static final long PAUSE_MILLIS_MAX = 1_000;

  private record Held(Allowances from, String name, Allowance allowance) {}

  private final int loop;
  private final List<Held> held = new ArrayList<>(4);
  private AtomicTokenBucket[] messages = NONE;
  private AtomicTokenBucket[] messageBytes = NONE;
  private AtomicTokenBucket[] subscribes = NONE;

  Throttle(int loop) {
    this.loop = loop;
  }

  void add(Allowances from, @Nullable String name, long nowMillis) {
    Allowance allowance = from.use(name, nowMillis);
    if (name == null || allowance == null) {
      return;
    }
    held.add(new Held(from, name, allowance));
    messages = with(messages, allowance.messages);
    messageBytes = with(messageBytes, allowance.messageBytes);
    subscribes = with(subscribes, allowance.subscribes);
  }

  private static AtomicTokenBucket[] with(
      AtomicTokenBucket[] rates, @Nullable AtomicTokenBucket more) {
    if (more == null) {
      return rates;
    }
    AtomicTokenBucket[] all = Arrays.copyOf(rates, rates.length + 1);
    all[rates.length] = more;
    return all;
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  /// Charges a PUBLISH to the buckets.
  ///
  /// @return how long to stop reading from the connection, in milliseconds, or 0 to keep reading
  public long onPublish(int bytes, long nowMillis) {
    long nanos = 0;
    for (AtomicTokenBucket rate : messages) {
      nanos = Math.max(nanos, rate.charge(1, loop, nowMillis));
    }
    for (AtomicTokenBucket rate : messageBytes) {
      nanos = Math.max(nanos, rate.charge(bytes, loop, nowMillis));
    }
    return nanos == 0 ? 0 : pauseMillis(nanos);
  }

  /// Checks after a pause whether any token bucket still has a negative balance.
  ///
  /// @return how much longer to pause, in milliseconds, or 0 to resume reading
  public long remainingPauseMillis(long nowMillis) {
    long nanos = 0;
    for (AtomicTokenBucket rate : messages) {
      nanos = Math.max(nanos, rate.debtNanos(nowMillis));
    }
    for (AtomicTokenBucket rate : messageBytes) {
      nanos = Math.max(nanos, rate.debtNanos(nowMillis));
    }
    return nanos == 0 ? 0 : pauseMillis(nanos);
  }

  private static long pauseMillis(long nanos) {
    return Math.clamp(nanos / MILLI_NANOS + 1, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
  }

  /// Takes a token from each bucket for one filter of a SUBSCRIBE. If a bucket is empty, returns
  /// false without taking any, so that a refused client cannot use up the limits that it shares.
  public boolean maySubscribe(long nowMillis) {
    for (AtomicTokenBucket rate : subscribes) {
      if (!rate.hasToken(nowMillis)) {
        return false;
      }
    }
    for (AtomicTokenBucket rate : subscribes) {
      if (!rate.tryConsume(nowMillis)) {
        return false;
      }
    }
    return true;
  }

  /// Must be called when the connection has ended.
  public void release(long nowMillis) {
    held.forEach(entry -> entry.from.release(entry.name, entry.allowance, nowMillis));
    held.clear();
  }
}
