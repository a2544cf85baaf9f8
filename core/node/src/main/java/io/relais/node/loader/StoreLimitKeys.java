package io.relais.node.loader;

import io.relais.spi.Units;
import io.relais.storage.StoreLimits;
import java.util.Map;
import java.util.TreeMap;

/// Maps the limits of the store to configuration keys.
public final class StoreLimitKeys {
  private StoreLimitKeys() {}

  /// Returns the keys in which `limits` differs from `others`, each with its value from `limits` as
  /// it would be written in a file.
  public static Map<String, String> differing(StoreLimits limits, StoreLimits others) {
    Map<String, String> differing = new TreeMap<>(of(limits));
    differing.entrySet().removeAll(of(others).entrySet());
    if (!limits.hasQueueLimits() || !others.hasQueueLimits()) {
      differing.remove("limits.queue-messages");
      differing.remove("limits.queue-bytes");
    }
    return differing;
  }

  private static String queueFull(StoreLimits limits) {
    return !limits.hasQueueLimits() ? "(none)" : limits.rejectWhenFull() ? "reject" : "drop-oldest";
  }

  private static Map<String, String> of(StoreLimits limits) {
    return Map.of(
        "limits.queue-messages", Integer.toString(limits.queueMessages()),
        "limits.queue-bytes", Units.size(limits.queueBytes()),
        "limits.queue-full", queueFull(limits),
        "limits.retained-messages", Integer.toString(limits.retainedMessages()),
        "limits.delayed-messages", Integer.toString(limits.delayedMessages()),
        "limits.store-bytes", Units.size(limits.totalBytes()),
        "limits.sessions", Integer.toString(limits.sessions()));
  }
}
