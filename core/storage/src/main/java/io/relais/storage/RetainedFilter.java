package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A topic filter that is compared with the keys of retained messages. The keys are sorted by
/// topic, so a failed comparison also yields the next key that may match, and a search can skip to
/// that key.
///
/// @param levels the topic levels of the filter
record RetainedFilter(byte[][] levels) {
  /// The result of [#match] when neither the given key nor any later key matches.
  static final byte[] END = {};

  private static final byte[] PLUS = {'+'};
  private static final byte[] HASH = {'#'};

  static RetainedFilter of(String text) {
    byte[] filter = text.getBytes(UTF_8);
    List<byte[]> levels = new ArrayList<>();
    int start = 0;
    for (int i = 0; i <= filter.length; i++) {
      if (i == filter.length || filter[i] == '/') {
        levels.add(Arrays.copyOfRange(filter, start, i));
        start = i + 1;
      }
    }
    return new RetainedFilter(levels.toArray(byte[][]::new));
  }

  private boolean isWild(int level) {
    return Arrays.equals(levels[level], PLUS) || Arrays.equals(levels[level], HASH);
  }

  /// Returns the exclusive upper bound of the keys that may match.
  byte[] behind() {
    byte[] first = first();
    return first.length == 1 ? Keys.behind(Keys.RETAINED) : behind(first, first.length);
  }

  /// The first key that may match. It consists of the levels before the first wildcard.
  byte[] first() {
    int length = 1;
    int fixed = 0;
    while (fixed < levels.length && !isWild(fixed)) {
      length += levels[fixed].length + 1;
      fixed++;
    }
    byte[] key = new byte[length];
    key[0] = (byte) Keys.RETAINED;
    int at = 1;
    for (int i = 0; i < fixed; i++) {
      System.arraycopy(levels[i], 0, key, at, levels[i].length);
      at += levels[i].length + 1;
    }
    // Omit the trailing separator, because a topic with exactly these levels may also match.
    return fixed == 0 ? key : Arrays.copyOf(key, length - 1);
  }

  /// @return null if the key matches; else the next key that may match, or [#END]
  byte @Nullable [] match(byte[] key) {
    if (isWild(0) && key.length > 1 && key[1] == '$') { // [MQTT-4.7.2-1]
      return new byte[] {key[0], '$' + 1};
    }
    int start = 1;
    int plusEnd = -1; // end of the last level that a '+' matched
    for (int level = 0; ; level++) {
      if (Arrays.equals(levels[level], HASH)) {
        return null;
      }
      int end = start;
      while (end < key.length && key[end] != 0) {
        end++;
      }
      boolean lastOfKey = end == key.length;
      if (Arrays.equals(levels[level], PLUS)) {
        plusEnd = end;
      } else {
        int order = Arrays.compareUnsigned(key, start, end, levels[level], 0, levels[level].length);
        // The key's level sorts before the filter's level, so skip ahead to the filter's level.
        if (order < 0) {
          return join(key, start, levels[level]);
        }
        if (order > 0) {
          return plusEnd < 0 ? END : behind(key, plusEnd);
        }
      }
      boolean lastOfFilter = level == levels.length - 1;
      if (lastOfFilter && lastOfKey) {
        return null;
      }
      // The topic has more levels than the filter, so skip all subtopics at this level.
      if (lastOfFilter) {
        return behind(key, end);
      }
      if (lastOfKey) {
        if (level == levels.length - 2 && Arrays.equals(levels[level + 1], HASH)) {
          return null; // `a/#` matches `a` too
        }
        byte[] below = Arrays.copyOf(key, key.length + 1);
        // The filter has more levels than the topic, so continue with the topic's first subtopic.
        return below;
      }
      start = end + 1;
    }
  }

  private static byte[] join(byte[] key, int length, byte[] level) {
    byte[] joined = Arrays.copyOf(key, length + level.length);
    System.arraycopy(level, 0, joined, length, level.length);
    return joined;
  }

  /// Returns the first key that sorts after a topic and all of its subtopics. The topic is given by
  /// the first `length` bytes of `key`.
  private static byte[] behind(byte[] key, int length) {
    byte[] behind = Arrays.copyOf(key, length + 1);
    behind[length] = 1;
    return behind;
  }
}
