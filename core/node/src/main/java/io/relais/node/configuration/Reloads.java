package io.relais.node.configuration;

import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reloads the configuration file, and remembers why the last attempt failed.
///
/// Owner: any thread that may block.
public final class Reloads {
  private static final Logger LOG = LoggerFactory.getLogger(Reloads.class);
  private final RunningConfiguration running;
  private final ChangeReview review;
  private volatile @Nullable String problem;

  Reloads(RunningConfiguration running, ChangeReview review) {
    this.running = running;
    this.review = review;
  }

  public void reload() {
    List<String> errors;
    try {
      RunningConfiguration.Plan plan = running.reload();
      List<String> warnings = review.review(plan.configuration(), false).warnings();
      plan.apply();
      onApplied(warnings);
      LOG.info("Reloaded the configuration. Changed settings: {}", plan.changes().size());
      return;
    } catch (RunningConfiguration.ConfigRejectedException e) {
      errors = e.errors().stream().map(error -> error.field() + ": " + error.message()).toList();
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

  public void onFailed(String reason) {
    problem = reason;
  }

  /// Returns why the last reload failed, or null if it did not fail.
  public @Nullable String problem() {
    return problem;
  }
}
