package io.relais.node.builtin;

import io.relais.node.configuration.Reloads;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Watches the configuration file, and raises an alarm if the last reload failed.
///
/// Owner: any thread that may block.
public final class ReloadFeature implements Feature {
  private static final AlarmKind FAILED = AlarmKind.critical("reload-failed");
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final Reloads reloads;
  private @Nullable Worker watch;
  private byte[] seen = {}; // the file's content at the last poll
  private byte[] applied = {};

  public ReloadFeature(FeatureContext context, @Nullable Path file) {
    reloads = context.api().configuration().reloads();
    context.alarms(
        List.of(FAILED),
        () ->
            Stream.ofNullable(reloads.problem())
                .map(
                    reason ->
                        new Trouble(
                            FAILED,
                            null,
                            "The node is still using its old configuration: " + reason))
                .toList());
    context.metrics(
        meters ->
            meters.gauge(
                "config.last.reload.successful",
                "0 if the last configuration reload failed, otherwise 1",
                reloads.problem() == null ? 1 : 0));
    if (file != null && context.configuration().reloadOnChange()) {
      watch = Worker.platform("reload", () -> context.listeners().isReady() ? poll(file) : PERIOD);
      watch.startAfter(PERIOD);
    }
  }

  /// Reloads a changed file only after two polls have read the same content, because a half-written
  /// file could be valid but lack the access rules.
  private Duration poll(Path file) {
    try {
      byte[] now = Files.readAllBytes(file);
      if (now.length > 0 && Arrays.equals(now, seen) && !Arrays.equals(now, applied)) {
        applied = now;
        reloads.reload();
      }
      seen = now;
    } catch (IOException e) {
      applied = new byte[0];
      reloads.onFailed(file + " cannot be read");
    }
    return PERIOD;
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.closeAndWait(PERIOD);
    }
  }
}
