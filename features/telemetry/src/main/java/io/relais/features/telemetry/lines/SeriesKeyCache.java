package io.relais.features.telemetry.lines;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Caches the tags of recent series keys, because writers send the same keys over and over. Each
/// key maps to exactly one slot, and evicts the previous entry in that slot.
///
/// Owner: any thread. The entries are immutable, so a race only causes a cache miss. Limits: one
/// entry per 32 KiB of heap, for keys of up to [#KEY_BYTES_MAX].
public final class SeriesKeyCache {
  private static final int KEY_BYTES_MAX = 256;
  private static final int TAGS_MAX = 10;
  private static final int ENTRIES_MAX = 1 << 16;

  private static final class Entry {
    final byte[] key;
    final SortedMap<String, String> tags;

    Entry(byte[] key, SortedMap<String, String> tags) {
      this.key = key;
      this.tags = tags;
    }
  }

  private final AtomicReferenceArray<@Nullable Entry> entries;

  public SeriesKeyCache(long heapBytes) {
    entries = new AtomicReferenceArray<>(Math.clamp(heapBytes >> 15, 1, ENTRIES_MAX));
  }

  /// @param length the length of the series key at the start of the line
  @Nullable SortedMap<String, String> get(byte[] line, int length) {
    Entry entry = entries.get(slot(line, length));
    return entry != null && Arrays.equals(entry.key, 0, entry.key.length, line, 0, length)
        ? entry.tags
        : null;
  }

  /// @param tags must be unmodifiable
  void put(byte[] line, int length, SortedMap<String, String> tags) {
    if (length <= KEY_BYTES_MAX && tags.size() <= TAGS_MAX) {
      entries.set(slot(line, length), new Entry(Arrays.copyOf(line, length), tags));
    }
  }

  private int slot(byte[] line, int length) {
    var checksum = new CRC32C();
    checksum.update(line, 0, length);
    return Integer.remainderUnsigned((int) checksum.getValue(), entries.length());
  }
}
