package io.relais.node;

import io.relais.broker.control.ApiException;
import io.relais.node.feature.AlarmKind;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the configuration file again, and raises an alarm while the node does not run with it.
///
/// Owner: any thread that may wait.
public final class Reloads implements Feature {
  private static final Logger LOG = LoggerFactory.getLogger(Reloads.class);
  private static final AlarmKind FAILED = AlarmKind.critical("reload-failed");
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final RunningConfiguration running;
  private final ChangeReview review;
  private @Nullable Worker watch;
  private byte[] seen = {}; // by the watch
  private byte[] applied = {};
  private volatile @Nullable String problem;

  Reloads(FeatureContext context, @Nullable Path file) {
    running = context.running();
    review = context.api().configuration().review();
    context.alarms(
        List.of(FAILED),
        () ->
            Stream.ofNullable(problem)
                .map(
                    why ->
                        new Trouble(
                            FAILED, null, "The node is still using its old configuration: " + why))
                .toList());
    context.metrics(
        meters ->
            meters.gauge(
                "config.last.reload.successful",
                "0 if the last configuration reload failed, otherwise 1",
                problem == null ? 1 : 0));
    if (file != null && context.configuration().reloadOnChange()) {
      watch = Worker.platform("reload", () -> context.listeners().isReady() ? poll(file) : PERIOD);
      watch.startAfter(PERIOD);
    }
  }

  /// Waits until the file is the same twice, because half of it could be valid and lack the rules.
  private Duration poll(Path file) {
    try {
      byte[] now = Files.readAllBytes(file);
      if (now.length > 0 && Arrays.equals(now, seen) && !Arrays.equals(now, applied)) {
        applied = now;
        reload();
      }
      seen = now;
    } catch (IOException e) {
      applied = new byte[0];
      onFailed(file + " cannot be read");
    }
    return PERIOD;
  }

  void reload() {
    List<String> errors;
    try {
      RunningConfiguration.Plan plan = running.reload();
      List<String> warnings = review.review(plan.configuration(), false).warnings();
      plan.apply();
      onApplied(warnings);
      LOG.info("Reloaded the configuration. Changed settings: {}", plan.changes().size());
      return;
    } catch (RunningConfiguration.ConfigRejectedException e) {
      errors = e.errors().stream().map(one -> one.field() + ": " + one.message()).toList();
    } catch (IOException | ApiException e) {
      errors = List.of(String.valueOf(e.getMessage()));
    }
    errors.forEach(error -> LOG.error("The configuration did not change: {}", error));
    onFailed(errors.getFirst());
  }

  void onApplied(List<String> warnings) {
    warnings.forEach(LOG::warn);
    problem = null;
  }

  void onFailed(String why) {
    problem = why;
  }

  /// Why the last reload has failed, or null.
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.closeAndWait(PERIOD);
    }
  }
}
