package io.relais.manager.group;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How the manager talks to its user. Any thread may call it.
public interface Dialog {
  /// A step begins. In a dry run, it would.
  void begins(String step);

  /// A step has ended.
  void ended(String step, boolean succeeded, Duration took);

  void tell(String line);

  /// Shows what Terraform would create, change and delete, and asks whether it may.
  boolean approves(List<String> plan);

  /// @return null if there is none, or nobody to ask
  @Nullable String sudoPassword();

  /// The current password of `admin`, in case the manager needs a new API key.
  ///
  /// @return null if there is none, or nobody to ask
  @Nullable String adminPassword();
}
