package io.relais.manager.group;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The manager's interface to its user. May be called from any thread.
public interface Dialog {
  /// Called when a step begins, or would begin in a dry run.
  void stepStarted(String step);

  /// Called when a step has ended.
  void stepEnded(String step, boolean succeeded, Duration took);

  void report(String line);

  /// Shows a plan, such as the resources that Terraform would create, change and delete, and
  /// returns whether the user approves it.
  boolean approves(List<String> plan);

  /// @return the sudo password, or null if there is none or the user cannot be prompted
  @Nullable String sudoPassword();

  /// Returns the current password of `admin`, which the manager needs to create a new API key.
  ///
  /// @return null if there is none or the user cannot be prompted
  @Nullable String adminPassword();
}
