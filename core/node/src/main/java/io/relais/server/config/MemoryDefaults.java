package io.relais.server.config;

import io.relais.spi.Units;

/// Lowers the size of the store's cache on a machine with less than 1 GiB, which the size of the
/// heap reveals.
final class MemoryDefaults {
  private static final String CACHE = "limits.store-cache-bytes";
  private static final long LARGE_HEAP_BYTES = 512 << 20;

  private MemoryDefaults() {}

  static void addTo(Overlay overlay, long heapBytes) {
    // Rounded, because the JVM reports a little less than -Xmx.
    long heap = Long.highestOneBit(heapBytes / 8 * 9);
    if (heap < LARGE_HEAP_BYTES && overlay.written(CACHE) == null) {
      overlay.setDefault(CACHE, Units.size(Math.max(1 << 20, heap / 16)));
    }
  }
}
