package io.relais.features.telemetry.lines;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches the field names of recent lines, and notices whether a line may have a name twice. Each
/// spelling of a name maps to exactly one slot, and evicts the previous entry in that slot.
///
/// Owner: one [LineParser]. Limits: [#SLOTS] names of up to [#NAME_BYTES_MAX].
final class FieldNameCache {
  private static final int SLOTS = 256;
  private static final int NAME_BYTES_MAX = 128;

  private final byte[] @Nullable [] spellings = new byte[SLOTS][];
  private final @Nullable String[] names = new String[SLOTS];
  private final long[] lastLines = new long[SLOTS]; // the last line that used each slot
  private long lines;
  private int slot;
  private boolean isUnique;

  void beginLine() {
    lines++;
    isUnique = true;
  }

  /// Whether all names of the current line were cached, and are certainly different.
  boolean hasUniqueNames() {
    return isUnique;
  }

  /// Returns the name that these bytes spell, or null if it is not cached.
  @Nullable String get(byte[] line, int start, int end) {
    int hash = 0;
    for (int i = start; i < end; i++) {
      hash = 31 * hash + line[i];
    }
    slot = (hash ^ (hash >>> 8)) & (SLOTS - 1);
    byte[] cached = spellings[slot];
    boolean isFound = cached != null && Arrays.equals(cached, 0, cached.length, line, start, end);
    isUnique &= isFound && lastLines[slot] != lines;
    lastLines[slot] = lines;
    return isFound ? names[slot] : null;
  }

  /// Caches the name that [#get] has just failed to find. A name with escapes or with characters
  /// beyond ASCII is left out, because it can have several spellings.
  void put(byte[] line, int start, int end, String name) {
    if (name.length() == end - start
        && name.length() <= NAME_BYTES_MAX
        && name.indexOf('\uFFFD') < 0) {
      spellings[slot] = Arrays.copyOfRange(line, start, end);
      names[slot] = name;
    }
  }
}
