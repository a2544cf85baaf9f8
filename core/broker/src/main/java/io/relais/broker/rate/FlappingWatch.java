package io.relais.broker.rate;

import io.relais.broker.settings.FlappingConfiguration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Records when clients have connected, to detect clients that connect too often.
///
/// Owner: one loop. Limits: at most `idsMax` client IDs. The ID that has not connected for the
/// longest time is evicted first. Client IDs longer than [#ID_LENGTH_MAX] are ignored.
final class FlappingWatch {
  static final int ID_LENGTH_MAX = 1_024;

  /// The times of a client's most recent connections, in a ring buffer that grows as needed.
  private static final class Times {
    private long[] millis = new long[1];
    private int next;
    private int count;

    /// Adds a connection time.
    ///
    /// @return the oldest time, which the new time has overwritten, or -1 if the buffer was not
    ///   full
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

  /// The number of client IDs that were forgotten early, because `idsMax` IDs were already tracked.
  /// May be read from any thread.
  final AtomicLong forgotten = new AtomicLong();

  private final int attempts;
  private final long windowMillis;
  private final int idsMax;
  private final LinkedHashMap<String, Times> byClientId = new LinkedHashMap<>(16, 0.75f, true);

  FlappingWatch(FlappingConfiguration limits, int idsMax) {
    this.attempts = limits.attempts();
    this.windowMillis = limits.window().toMillis();
    this.idsMax = idsMax;
  }

  /// Records that a client has connected.
  ///
  /// @return whether the client connects too often. If so, its history is cleared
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
    evictOld(nowMillis);
    return false;
  }

  private void evictOld(long nowMillis) {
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
