package io.relais.broker.rate;

import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Remembers when clients have connected, to find those that connect too often.
///
/// Owner: one loop. Limits: a number of client IDs. The one that has not connected for the longest
/// time is forgotten first. Client IDs longer than [#ID_LENGTH_MAX] are ignored.
final class FlappingWatch {
  static final int ID_LENGTH_MAX = 1_024;

  /// The last connections of a client, in a ring that grows as needed.
  private static final class Times {
    private long[] millis = new long[1];
    private int next;
    private int count;

    /// @return the oldest time, which was replaced, or -1 if there was room
    long add(long nowMillis, int maxCount) {
      if (count == millis.length && count < maxCount) {
        grow(maxCount);
      }
      long replaced = count == millis.length ? millis[next] : -1;
      millis[next] = nowMillis;
      next = (next + 1) % millis.length;
      count = Math.min(count + 1, millis.length);
      return replaced;
    }

    private void grow(int maxCount) {
      long[] larger = Arrays.copyOf(millis, Math.min(maxCount, 2 * count));
      for (int i = 0; i < count; i++) {
        larger[i] = millis[(next + i) % count];
      }
      next = count;
      millis = larger;
    }

    long last() {
      return millis[(next + millis.length - 1) % millis.length];
    }
  }

  /// IDs that had no room. Any thread may read it.
  final AtomicLong forgotten = new AtomicLong();

  private final int attempts;
  private final long windowMillis;
  private final int idsMax;
  private final LinkedHashMap<String, Times> byClientId = new LinkedHashMap<>(16, 0.75f, true);

  FlappingWatch(FlappingLimits limits, int idsMax) {
    this.attempts = limits.attempts();
    this.windowMillis = limits.window().toMillis();
    this.idsMax = idsMax;
  }

  /// Call this after the client has connected.
  ///
  /// @return whether it connects too often. If so, its times are forgotten
  boolean onConnected(String clientId, long nowMillis) {
    if (clientId.length() > ID_LENGTH_MAX) {
      return false;
    }
    Times times = byClientId.computeIfAbsent(clientId, absent -> new Times());
    long replaced = times.add(nowMillis, attempts);
    if (replaced >= 0 && nowMillis - replaced < windowMillis) {
      byClientId.remove(clientId);
      return true;
    }
    forgetOld(nowMillis);
    return false;
  }

  private void forgetOld(long nowMillis) {
    Iterator<Times> oldest = byClientId.values().iterator();
    while (oldest.hasNext()) {
      long last = oldest.next().last();
      if (byClientId.size() <= idsMax && nowMillis - last < windowMillis) {
        return;
      }
      forgotten.addAndGet(nowMillis - last < windowMillis ? 1 : 0);
      oldest.remove();
    }
  }

  int size() {
    return byClientId.size();
  }
}
