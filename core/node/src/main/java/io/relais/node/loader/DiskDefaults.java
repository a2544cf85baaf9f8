package io.relais.node.loader;

import io.relais.spi.Units;
import java.io.File;
import java.util.Map;

/// Lowers the defaults of `limits.disk-reserve-bytes` and `alarms.disk-free-bytes` if the data
/// directory is on a volume smaller than 4 GiB.
final class DiskDefaults {
  private static final long LARGE_BYTES = 4L << 30;

  private DiskDefaults() {}

  static void addTo(Overlay overlay) {
    File folder =
        new File(overlay.written("data") instanceof Value.Text data ? data.text() : "data")
            .getAbsoluteFile();
    while (!folder.exists() && folder.getParentFile() != null) {
      folder = folder.getParentFile();
    }
    // Round to a power of two so that the defaults stay stable, because the size that some file
    // systems report changes from minute to minute.
    long total = Long.highestOneBit(folder.getTotalSpace() / 4 * 5);
    if (total == 0 || total >= LARGE_BYTES) {
      return;
    }
    long reserve = Math.max(16 << 20, total / 8);
    Map.of("limits.disk-reserve-bytes", reserve, "alarms.disk-free-bytes", 2 * reserve)
        .forEach(
            (key, bytes) -> {
              if (overlay.written(key) == null) {
                overlay.setDefault(key, Units.size(bytes));
              }
            });
  }
}
