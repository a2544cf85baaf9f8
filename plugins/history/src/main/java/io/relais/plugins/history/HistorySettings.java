package io.relais.plugins.history;

import io.relais.plugins.history.file.HistoryCheck;
import io.relais.rules.history.Damage;
import io.relais.rules.history.History;
import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Effect;
import io.relais.spi.Key;
import io.relais.spi.Units;
import io.relais.spi.Violations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The `telemetry.history` section of the configuration.
public record HistorySettings(
    @Key(
            value =
                "How long points are kept, unless their rule has its own retention. `never` keeps them forever. With `store: memory`, the default is `30d`.",
            defaultValue = "never")
        Duration retention,
    @Key(value = "Maximum number of series across all measurements.", defaultValue = "100000")
        int series,
    @Key(value = "Off-heap memory for the database. At least 64MiB.", defaultValue = "256MiB")
        @Applies(Effect.RESTART)
        long memoryBytes,
    @Key(value = "Query timeout, 1s to 1h.", defaultValue = "10s") Duration queryTimeout)
    implements History.Settings {

  public HistorySettings {
    Violations violations = new Violations();
    violations.range("retention", retention, Duration.ofSeconds(1), Units.NEVER);
    violations.range("series", series, 1, 10_000_000);
    violations.size("memory-bytes", memoryBytes, 64 << 20, 1L << 40);
    violations.range("query-timeout", queryTimeout, Duration.ofSeconds(1), Duration.ofHours(1));
    violations.throwIfAny();
  }

  @Override
  public History open(@Nullable Path folder, LongSupplier spareBytes, long heapBytes) {
    return new DuckHistory(folder, this, spareBytes, heapBytes);
  }

  @Override
  public List<Damage> check(Path folder) {
    return HistoryCheck.of(folder, memoryBytes);
  }

  @Override
  public long countPoints(Path folder) throws IOException {
    return HistoryCheck.countPoints(folder, memoryBytes);
  }
}
