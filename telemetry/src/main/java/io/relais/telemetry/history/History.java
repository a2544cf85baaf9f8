package io.relais.telemetry.history;

import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.sink.Batch;
import io.relais.telemetry.sink.Sink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The points that this node keeps for charts and queries. It is a sink that stores its offset
/// together with the points, so it gets each point exactly once. DuckDB is loaded only when it is
/// needed.
///
/// Owner: its follower calls the methods of [Sink]. Any thread may call the others. Limits:
/// [HistoryLimits]. It stops writing before the disk is so full that the broker refuses messages.
public final class History implements Sink {
  private static final long SPARE_BYTES_MIN = 128 << 20;

  /// @param retentions in milliseconds, by rule
  private record Settings(HistoryLimits limits, Map<String, Long> retentions) {}

  private final HistoryFile file;
  private final Queries queries;
  private final LongSupplier spareBytes;
  private final RetentionClock clock;
  private volatile Settings settings;

  /// @param folder null: everything stays in memory
  /// @param spareBytes how much more the disk can take
  public History(@Nullable Path folder, HistoryLimits limits, LongSupplier spareBytes) {
    this(
        folder,
        limits,
        spareBytes,
        new RetentionClock(System::currentTimeMillis, () -> System.nanoTime() / 1_000_000));
  }

  History(
      @Nullable Path folder, HistoryLimits limits, LongSupplier spareBytes, RetentionClock clock) {
    this.file =
        new HistoryFile(
            folder == null ? null : folder.toAbsolutePath().normalize(), limits.memoryBytes());
    this.spareBytes = spareBytes;
    this.clock = clock;
    this.settings = new Settings(limits, Map.of());
    this.queries = new Queries(file, () -> settings.limits.queryTimeout(), spareBytes);
  }

  /// @param rules those that write to the history
  public void change(HistoryLimits limits, List<Rule> rules) {
    Map<String, Long> retentions = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Rule rule : rules) {
      retentions.put(
          rule.name(),
          TimeUnit.MILLISECONDS.convert(
              Objects.requireNonNullElse(rule.retention(), limits.retention())));
    }
    settings = new Settings(limits, retentions);
  }

  public Queries queries() {
    return queries;
  }

  /// Whether a rule writes to the history, or has done so before.
  public boolean isUsed() {
    return !settings.retentions.isEmpty() || file.exists();
  }

  /// The folders with damaged files that were set aside.
  public List<Path> damaged() throws IOException {
    return file.damaged();
  }

  @Override
  public long offset(String measurement, long stream) throws IOException {
    return file.write(
        catalog -> {
          MeasurementWriter writer = catalog.find(measurement);
          return writer == null ? 0 : writer.offset(stream);
        });
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException {
    if (spareBytes.getAsLong() < SPARE_BYTES_MIN) {
      throw new IOException(
          "The disk is nearly full; the history continues when "
              + (SPARE_BYTES_MIN >> 20)
              + " MiB are free beyond limits.disk-reserve-bytes");
    }
    Settings now = settings;
    Long retention = now.retentions.get(batch.measurement());
    if (retention == null) {
      return; // the rule was just deleted
    }
    file.write(
        catalog -> {
          MeasurementWriter writer = catalog.findOrCreate(batch.measurement(), retention);
          writer.setRetention(retention);
          writer.write(
              batch,
              clock.millis(),
              catalog.room(writer, now.limits.series(), file.memoryBytes),
              rejections);
          file.onWritten();
          return true;
        });
  }

  @Override
  public void maintain() throws IOException {
    if (isUsed()) {
      file.write(
          catalog -> {
            catalog.maintain(settings.retentions, clock.millis());
            return true;
          });
    }
  }

  @Override
  public void close() {
    queries.close();
    file.close();
  }
}
