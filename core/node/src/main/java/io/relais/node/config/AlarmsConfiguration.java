package io.relais.node.config;

import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;

/// The thresholds at which alarms are raised.
public record AlarmsConfiguration(
    @Key(
            value =
                "Percentage of the heap that is in use after a garbage collection. For this and the"
                    + " following settings, `0` turns off the alarm.",
            defaultValue = "85")
        int heapPercent,
    @Key(
            value =
                "Free space on the disk that holds the data directory. The alarm is also raised when the"
                    + " node refuses messages because the disk is nearly full. On a volume smaller than 4 GiB,"
                    + " the default is about a quarter of the volume size.",
            defaultValue = "1GiB")
        long diskFreeBytes,
    @Key(value = "Mean time to write and sync data, over 10 s. Up to 1m.", defaultValue = "500ms")
        Duration sync,
    @Key(value = "Percentage of `limits.connections`.", defaultValue = "90") int connectionsPercent,
    @Key(
            value =
                "Percentage of `limits.store-bytes`, `limits.retained-messages`,"
                    + " `limits.delayed-messages` or `limits.sessions`.",
            defaultValue = "90")
        int storePercent,
    @Key(
            value = "Time until the certificate of a listener expires. Up to 365d.",
            defaultValue = "14d")
        Duration certificate,
    @Key(value = "Refused logins per second, over a minute.", defaultValue = "10")
        int refusedConnects,
    @Key(
            value = "Dropped messages per second, over a minute. Expired messages do not count.",
            defaultValue = "10")
        int droppedMessages,
    @Key(
            value = "How long an event loop or the store thread can be blocked. Up to 1m.",
            defaultValue = "3s")
        Duration stall,
    @Key(
            value = "CPU usage of the node as a percentage of all processors, over a minute.",
            defaultValue = "95")
        int cpuPercent) {
  private static final int RATE_MAX = 1_000_000_000;

  public AlarmsConfiguration {
    Violations violations = new Violations();
    violations.range("heap-percent", heapPercent, 0, 100);
    violations.size("disk-free-bytes", diskFreeBytes, 0, 1L << 50);
    violations.range("sync", sync, Duration.ZERO, Duration.ofMinutes(1));
    violations.range("connections-percent", connectionsPercent, 0, 100);
    violations.range("store-percent", storePercent, 0, 100);
    violations.range("certificate", certificate, Duration.ZERO, Duration.ofDays(365));
    violations.range("refused-connects", refusedConnects, 0, RATE_MAX);
    violations.range("dropped-messages", droppedMessages, 0, RATE_MAX);
    violations.range("stall", stall, Duration.ZERO, Duration.ofMinutes(1));
    violations.range("cpu-percent", cpuPercent, 0, 100);
    violations.throwIfAny();
  }
}
