package io.relais.rules.history;

import io.relais.rules.rule.Rule;
import io.relais.spi.Batch;
import io.relais.spi.Units;
import io.relais.storage.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// An empty placeholder for the history, on a node that has no history plugin.
public record NoHistory() implements History, History.Settings, Queries {
  /// The error message for an operator who tries to use the history.
  public static final String MISSING =
      "This node has no history; add io.relais:relais-history to its class path, or use the full archive instead of the slim one";

  @Override
  public Duration retention() {
    return Units.NEVER;
  }

  @Override
  public History open(@Nullable Path folder, LongSupplier spareBytes, long heapBytes) {
    return this;
  }

  @Override
  public void change(History.Settings settings, List<Rule> rules) {}

  @Override
  public Queries queries() {
    return this;
  }

  @Override
  public boolean isUsed() {
    return false;
  }

  @Override
  public List<Path> damaged() {
    return List.of();
  }

  @Override
  public Coverage coverage() {
    return Coverage.NONE;
  }

  @Override
  public void lend(Backup.Reader to) {}

  @Override
  public void replace(Download download) throws IOException {
    throw new IOException(MISSING);
  }

  @Override
  public boolean hasRoomFor(long bytes) {
    return false;
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException {
    throw new IOException(MISSING);
  }

  @Override
  public List<Measurement> measurements() {
    return List.of();
  }

  @Override
  public Curves curves(Query query) {
    throw new QueryException(MISSING);
  }

  @Override
  public Rows sql(String sql) {
    throw new QueryException(MISSING);
  }

  @Override
  public Export export(
      Query query, ExportFormat format, boolean hasLocalTimes, @Nullable String label) {
    throw new QueryException(MISSING);
  }

  @Override
  public Export export(String sql, ExportFormat format) {
    throw new QueryException(MISSING);
  }

  @Override
  public int delete(String measurement, TagFilter tags) {
    return 0;
  }

  @Override
  public long keptMillis(String rule) {
    return 0;
  }

  @Override
  public Upload receive(InputStream file) {
    throw new QueryException(MISSING);
  }
}
