package io.relais.node.loader;

import io.relais.spi.Units;
import org.jspecify.annotations.Nullable;

/// Lowers the defaults that memory limits: the size of the store's cache on a machine with less
/// than 1 GiB of memory, as inferred from the heap size, and with `store: memory`, the retention of
/// the history and the size of the replay streams. No reader ever empties those.
final class MemoryDefaults {
  private static final String CACHE = "limits.store-cache-bytes";
  private static final String RETENTION = "telemetry.history.retention";
  private static final String STREAM_BYTES = "limits.stream-bytes";
  private static final long LARGE_HEAP_BYTES = 512 << 20;

  private MemoryDefaults() {}

  static void limitStoreInMemory(Overlay overlay, ConfigurationSchema schema) {
    if (overlay.written("store") instanceof Value.Text store
        && store.text().strip().equalsIgnoreCase("memory")) {
      // The retention exists only with the history plugin.
      if (schema.key(RETENTION).isPresent() && overlay.written(RETENTION) == null) {
        overlay.setDefault(RETENTION, "30d");
      }
      if (overlay.written(STREAM_BYTES) == null) {
        overlay.setDefault(STREAM_BYTES, "64MiB");
      }
    }
  }

  static void addTo(Overlay overlay, long heapBytes) {
    String cache = storeCache(heapBytes);
    if (cache != null && overlay.written(CACHE) == null) {
      overlay.setDefault(CACHE, cache);
    }
  }

  /// Returns the reduced default for `limits.store-cache-bytes`, such as `16MiB`, or null if the
  /// heap is large enough for the usual default.
  static @Nullable String storeCache(long heapBytes) {
    // The JVM reports a little less than -Xmx, so add an eighth before rounding down to a power of
    // two.
    long heap = Long.highestOneBit(heapBytes / 8 * 9);
    return heap < LARGE_HEAP_BYTES ? Units.size(Math.max(1 << 20, heap / 16)) : null;
  }
}
