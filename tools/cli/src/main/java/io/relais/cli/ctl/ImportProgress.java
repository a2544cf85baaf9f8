package io.relais.cli.ctl;

import static java.util.Objects.requireNonNull;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/// Reports the progress of an import at intervals, because the node responds only at the end.
///
/// Owner: the thread that runs the command, and a timer thread until [#close].
final class ImportProgress implements AutoCloseable {
  private static final long INTERVAL_SECONDS = 5;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ApiClient api;
  private final Consumer<String> output;
  private volatile long total = -1; // until the file has been checked
  private volatile long writtenBefore;

  ImportProgress(ApiClient api, Consumer<String> output) {
    this.api = api;
    this.output = output;
    var _ =
        timer.scheduleWithFixedDelay(
            this::report, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  /// Call this between the check of the file and its import.
  void expect(long points) throws IOException {
    writtenBefore = written();
    total = points;
  }

  private void report() {
    try {
      // The counter includes the points of other writers, so this is an estimate.
      long done = total <= 0 ? 0 : Math.clamp(written() - writtenBefore, 0, total);
      output.accept(
          done == 0
              ? "the node is reading the file"
              : "imported about %d%% of %d points".formatted(100 * done / total, total));
    } catch (IOException e) {
      output.accept("the progress is unknown: " + e.getMessage());
    }
  }

  private long written() throws IOException {
    JsonNode sinks = requireNonNull(api.call("GET", "/api/v1/sinks", null));
    return sinks
        .path("items")
        .valueStream()
        .filter(sink -> sink.path("name").asString().equals("history"))
        .mapToLong(sink -> sink.path("written").asLong())
        .max()
        .orElse(0);
  }

  @Override
  public void close() {
    timer.close();
  }
}
