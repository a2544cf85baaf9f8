package io.relais.broker.outbound;

import io.relais.broker.view.SlowLimits;
import io.relais.broker.view.SlowSubscriber;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds slow subscribers of a loop: those that take long for a message, and those with a growing
/// number of waiting messages.
///
/// A session measures one message at a time, with the clock of the loop, so this costs almost
/// nothing. Only times above the threshold are reported here. The number of waiting messages is
/// checked from time to time, and only for sessions that have any.
///
/// Measurements count for the current half of the time window and the one before.
///
/// Owner: the loop. Limits: twice [SlowLimits#count()] subscribers with slow messages. It checks
/// [#CHECK_BATCH_SIZE] lagging sessions per second.
public final class SlowSubscribers {
  private static final int CHECK_BATCH_SIZE = 2_000;
  private static final long CHECK_INTERVAL_MILLIS = 1_000;

  /// A subscriber with slow messages.
  private static final class Slow {
    Outbound outbound;
    long half;
    long worst;
    long worstBefore;
    String topic;
    String topicBefore = "";
    long times;
    long atMillis;

    Slow(Outbound outbound, String topic) {
      this.outbound = outbound;
      this.topic = topic;
    }
  }

  /// A subscriber with waiting messages.
  private static final class Lag {
    final Outbound outbound;
    long half;
    long waiting; // when this half began
    long sinceMillis;
    long waitingBefore; // when the half before began
    long sinceMillisBefore;

    Lag(Outbound outbound, long waiting, long half, long nowMillis) {
      this.outbound = outbound;
      this.waiting = waiting;
      this.waitingBefore = waiting;
      this.half = half;
      this.sinceMillis = nowMillis;
      this.sinceMillisBefore = nowMillis;
    }
  }

  private long thresholdMillis = Long.MAX_VALUE; // detection is off
  private int count = 1;
  private long halfMillis = 1;
  private final Map<String, Slow> slow = new HashMap<>();
  private final ArrayDeque<Lag> lagging = new ArrayDeque<>();
  private long floorMillis; // while `slow` is full, new clients with a lower latency are ignored
  private long lookedAtMillis;

  public void limit(SlowLimits limits) {
    thresholdMillis = limits.threshold().isZero() ? Long.MAX_VALUE : limits.threshold().toMillis();
    count = limits.count();
    halfMillis = Math.max(1, limits.window().toMillis() / 2);
    clear();
  }

  boolean isOn() {
    return thresholdMillis != Long.MAX_VALUE;
  }

  long thresholdMillis() {
    return thresholdMillis;
  }

  public void clear() {
    slow.clear();
    floorMillis = 0;
    for (Lag lag : lagging) {
      lag.outbound.onLagForgotten();
    }
    lagging.clear();
  }

  /// A message has reached the threshold. It may still be unacknowledged.
  void onLatency(Outbound outbound, long tookMillis, String topic, long nowMillis) {
    if (tookMillis < floorMillis && !slow.containsKey(outbound.clientId())) {
      return;
    }
    Slow one = slow.get(outbound.clientId());
    if (one == null) {
      if (slow.size() >= 2 * count && !makeRoom(tookMillis, nowMillis)) {
        return;
      }
      one = new Slow(outbound, topic);
      one.half = nowMillis / halfMillis;
      slow.put(outbound.clientId(), one);
    }
    one.outbound = outbound;
    shift(one, nowMillis);
    if (tookMillis >= one.worst) {
      one.worst = tookMillis;
      one.topic = topic;
    }
    one.times++;
    one.atMillis = nowMillis;
  }

  private void shift(Slow one, long nowMillis) {
    long half = nowMillis / halfMillis;
    if (half == one.half) {
      return;
    }
    boolean next = half == one.half + 1;
    one.worstBefore = next ? one.worst : 0;
    one.topicBefore = next ? one.topic : "";
    one.worst = 0;
    one.times = next ? one.times : 0;
    one.half = half;
  }

  private boolean isOver(Slow one, long nowMillis) {
    return nowMillis / halfMillis > one.half + 1;
  }

  /// Removes expired entries, or else the fastest entry if its latency is below `tookMillis`.
  private boolean makeRoom(long tookMillis, long nowMillis) {
    slow.values().removeIf(one -> isOver(one, nowMillis));
    if (slow.size() < 2 * count) {
      floorMillis = 0;
      return true;
    }
    Slow least = null;
    for (Slow one : slow.values()) {
      if (least == null || worst(one) < worst(least)) {
        least = one;
      }
    }
    if (least == null || worst(least) >= tookMillis) {
      floorMillis = tookMillis;
      return false;
    }
    slow.remove(least.outbound.clientId());
    return true;
  }

  private static long worst(Slow one) {
    return Math.max(one.worst, one.worstBefore);
  }

  /// Watches a session while messages are waiting for it.
  void onLag(Outbound outbound, long nowMillis) {
    long before = outbound.laggingMessages() - 1; // excludes the message that just arrived
    lagging.add(new Lag(outbound, before, nowMillis / halfMillis, nowMillis));
  }

  /// Called at each tick of the loop.
  public void tick(long nowMillis) {
    if (lagging.isEmpty() && floorMillis == 0
        || nowMillis - lookedAtMillis < CHECK_INTERVAL_MILLIS) {
      return;
    }
    lookedAtMillis = nowMillis;
    floorMillis = 0; // the window slides
    for (int n = Math.min(lagging.size(), CHECK_BATCH_SIZE); n > 0; n--) {
      Lag lag = lagging.remove();
      if (checkLag(lag, nowMillis)) {
        lagging.add(lag);
      } else {
        lag.outbound.onLagForgotten();
      }
    }
  }

  /// @return whether messages are still waiting
  private boolean checkLag(Lag lag, long nowMillis) {
    Outbound outbound = lag.outbound;
    long waiting = outbound.laggingMessages();
    if (!lag.outbound.session().isOpen() || waiting == 0) {
      return false;
    }
    long half = nowMillis / halfMillis;
    if (half != lag.half) {
      lag.waitingBefore = lag.waiting;
      lag.sinceMillisBefore = lag.sinceMillis;
      lag.waiting = waiting;
      lag.sinceMillis = nowMillis;
      lag.half = half;
    }
    outbound.reportOldest();
    return true;
  }

  /// The slowest subscribers, by latency and by growth.
  public List<SlowSubscriber> worst(long nowMillis) {
    slow.values().removeIf(one -> isOver(one, nowMillis));
    Map<String, SlowSubscriber> found = new HashMap<>();
    Map<String, Lag> lags = new HashMap<>();
    for (Lag lag : lagging) {
      if (lag.outbound.session().isOpen()) {
        lags.put(lag.outbound.clientId(), lag);
      }
    }
    for (Map.Entry<String, Slow> one : slow.entrySet()) {
      shift(one.getValue(), nowMillis);
      found.put(
          one.getKey(), told(one.getValue(), lags.get(one.getKey()), one.getKey(), nowMillis));
    }
    lags.entrySet().stream()
        .filter(one -> !found.containsKey(one.getKey()))
        .map(one -> told(null, one.getValue(), one.getKey(), nowMillis))
        .filter(one -> one.growth() > 0)
        .sorted(Comparator.comparingDouble(SlowSubscriber::growthPerSecond).reversed())
        .limit(count)
        .toList()
        .forEach(one -> found.put(one.clientId(), one));
    return new ArrayList<>(found.values());
  }

  private static SlowSubscriber told(
      @Nullable Slow one, @Nullable Lag lag, String clientId, long nowMillis) {
    Outbound known = one != null ? one.outbound : lag != null ? lag.outbound : null;
    Outbound outbound = known != null && known.session().isOpen() ? known : null;
    long waiting = outbound == null ? 0 : outbound.laggingMessages();
    boolean isThisHalf = one != null && one.worst >= one.worstBefore;
    return new SlowSubscriber(
        clientId,
        one == null ? 0 : worst(one),
        one == null ? null : isThisHalf ? one.topic : one.topicBefore,
        one == null ? 0 : one.times,
        waiting,
        outbound == null ? 0 : outbound.waitingMessages(),
        outbound == null ? 0 : outbound.flow().inFlightMessages(),
        lag == null ? 0 : waiting - lag.waitingBefore,
        lag == null ? 0 : nowMillis - lag.sinceMillisBefore,
        one == null ? nowMillis : one.atMillis);
  }
}
