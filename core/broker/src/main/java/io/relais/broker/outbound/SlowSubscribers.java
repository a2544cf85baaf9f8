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

/// Detects the slow subscribers of a loop: subscribers that take a long time to receive a message,
/// and subscribers with a growing number of waiting messages.
///
/// A session measures one message at a time, using the loop's clock, so measuring costs almost
/// nothing. Only times above the threshold are reported to this class. The number of waiting
/// messages is checked periodically, and only for sessions that have waiting messages.
///
/// Time is divided into periods, each half as long as [SlowLimits#window()]. Only measurements from
/// the current period and the previous period count.
///
/// Owner: the loop. Limits: tracks at most twice [SlowLimits#count()] subscribers with slow
/// messages, and checks at most [#CHECK_BATCH_SIZE] sessions with waiting messages per second.
public final class SlowSubscribers {
  private static final int CHECK_BATCH_SIZE = 2_000;
  private static final long CHECK_INTERVAL_MILLIS = 1_000;

  /// A subscriber with slow messages.
  private static final class Slow {
    Outbound outbound;
    long period;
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
    long period;
    long waiting; // at the start of the current period
    long sinceMillis;
    long waitingBefore; // at the start of the previous period
    long sinceMillisBefore;

    Lag(Outbound outbound, long waiting, long period, long nowMillis) {
      this.outbound = outbound;
      this.waiting = waiting;
      this.waitingBefore = waiting;
      this.period = period;
      this.sinceMillis = nowMillis;
      this.sinceMillisBefore = nowMillis;
    }
  }

  private long thresholdMillis = Long.MAX_VALUE; // the maximum value disables detection
  private int count = 1;
  private long periodMillis = 1;
  private final Map<String, Slow> slow = new HashMap<>();
  private final ArrayDeque<Lag> lagging = new ArrayDeque<>();
  // while `slow` is full, a client with a latency below this value is not added
  private long floorMillis;
  private long lastCheckMillis;

  public void limit(SlowLimits limits) {
    thresholdMillis = limits.threshold().isZero() ? Long.MAX_VALUE : limits.threshold().toMillis();
    count = limits.count();
    periodMillis = Math.max(1, limits.window().toMillis() / 2);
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

  /// Records a message whose latency has reached the threshold. The message may still be
  /// unacknowledged.
  void onLatency(Outbound outbound, long tookMillis, String topic, long nowMillis) {
    if (tookMillis < floorMillis && !slow.containsKey(outbound.clientId())) {
      return;
    }
    Slow entry = slow.get(outbound.clientId());
    if (entry == null) {
      if (slow.size() >= 2 * count && !makeRoom(tookMillis, nowMillis)) {
        return;
      }
      entry = new Slow(outbound, topic);
      entry.period = nowMillis / periodMillis;
      slow.put(outbound.clientId(), entry);
    }
    entry.outbound = outbound;
    shift(entry, nowMillis);
    if (tookMillis >= entry.worst) {
      entry.worst = tookMillis;
      entry.topic = topic;
    }
    entry.times++;
    entry.atMillis = nowMillis;
  }

  private void shift(Slow entry, long nowMillis) {
    long period = nowMillis / periodMillis;
    if (period == entry.period) {
      return;
    }
    boolean next = period == entry.period + 1;
    entry.worstBefore = next ? entry.worst : 0;
    entry.topicBefore = next ? entry.topic : "";
    entry.worst = 0;
    entry.times = next ? entry.times : 0;
    entry.period = period;
  }

  private boolean isExpired(Slow entry, long nowMillis) {
    return nowMillis / periodMillis > entry.period + 1;
  }

  /// Makes room in `slow` for a new subscriber, and returns whether that worked. Removes expired
  /// entries. If that is not enough, removes the fastest subscriber, provided that its latency is
  /// below `tookMillis`.
  private boolean makeRoom(long tookMillis, long nowMillis) {
    slow.values().removeIf(entry -> isExpired(entry, nowMillis));
    if (slow.size() < 2 * count) {
      floorMillis = 0;
      return true;
    }
    Slow fastest = null;
    for (Slow candidate : slow.values()) {
      if (fastest == null || worst(candidate) < worst(fastest)) {
        fastest = candidate;
      }
    }
    if (fastest == null || worst(fastest) >= tookMillis) {
      floorMillis = tookMillis;
      return false;
    }
    slow.remove(fastest.outbound.clientId());
    return true;
  }

  private static long worst(Slow entry) {
    return Math.max(entry.worst, entry.worstBefore);
  }

  /// Watches a session while messages are waiting for it.
  void onLag(Outbound outbound, long nowMillis) {
    long before = outbound.laggingMessages() - 1; // excludes the message that just arrived
    lagging.add(new Lag(outbound, before, nowMillis / periodMillis, nowMillis));
  }

  /// Called at each tick of the loop.
  public void tick(long nowMillis) {
    if (lagging.isEmpty() && floorMillis == 0
        || nowMillis - lastCheckMillis < CHECK_INTERVAL_MILLIS) {
      return;
    }
    lastCheckMillis = nowMillis;
    // accept any latency again, because expired entries may have left room in `slow`
    floorMillis = 0;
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
    long period = nowMillis / periodMillis;
    if (period != lag.period) {
      lag.waitingBefore = lag.waiting;
      lag.sinceMillisBefore = lag.sinceMillis;
      lag.waiting = waiting;
      lag.sinceMillis = nowMillis;
      lag.period = period;
    }
    outbound.reportOldest();
    return true;
  }

  /// Returns the slowest subscribers, by latency and by growth in the number of waiting messages.
  public List<SlowSubscriber> worst(long nowMillis) {
    slow.values().removeIf(tracked -> isExpired(tracked, nowMillis));
    Map<String, SlowSubscriber> found = new HashMap<>();
    Map<String, Lag> lags = new HashMap<>();
    for (Lag lag : lagging) {
      if (lag.outbound.session().isOpen()) {
        lags.put(lag.outbound.clientId(), lag);
      }
    }
    for (Map.Entry<String, Slow> slowEntry : slow.entrySet()) {
      shift(slowEntry.getValue(), nowMillis);
      found.put(
          slowEntry.getKey(),
          describe(
              slowEntry.getValue(), lags.get(slowEntry.getKey()), slowEntry.getKey(), nowMillis));
    }
    lags.entrySet().stream()
        .filter(lagEntry -> !found.containsKey(lagEntry.getKey()))
        .map(lagEntry -> describe(null, lagEntry.getValue(), lagEntry.getKey(), nowMillis))
        .filter(subscriber -> subscriber.growth() > 0)
        .sorted(Comparator.comparingDouble(SlowSubscriber::growthPerSecond).reversed())
        .limit(count)
        .toList()
        .forEach(subscriber -> found.put(subscriber.clientId(), subscriber));
    return new ArrayList<>(found.values());
  }

  private static SlowSubscriber describe(
      @Nullable Slow entry, @Nullable Lag lag, String clientId, long nowMillis) {
    Outbound known = entry != null ? entry.outbound : lag != null ? lag.outbound : null;
    Outbound outbound = known != null && known.session().isOpen() ? known : null;
    long waiting = outbound == null ? 0 : outbound.laggingMessages();
    boolean isCurrentPeriod = entry != null && entry.worst >= entry.worstBefore;
    return new SlowSubscriber(
        clientId,
        entry == null ? 0 : worst(entry),
        entry == null ? null : isCurrentPeriod ? entry.topic : entry.topicBefore,
        entry == null ? 0 : entry.times,
        waiting,
        outbound == null ? 0 : outbound.waitingMessages(),
        outbound == null ? 0 : outbound.flow().inFlightMessages(),
        lag == null ? 0 : waiting - lag.waitingBefore,
        lag == null ? 0 : nowMillis - lag.sinceMillisBefore,
        entry == null ? nowMillis : entry.atMillis);
  }
}
