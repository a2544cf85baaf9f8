package io.relais.runtime;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Logs when an outage begins, when its reason changes, and when it ends.
///
/// Owner: one thread.
public final class OutageLog {
  private final Logger log;
  private final String subject;
  private @Nullable String logged;

  /// @param subject the name of the component in the log, like `sink plant-db`
  public OutageLog(Logger log, String subject) {
    this.log = log;
    this.subject = subject;
  }

  /// Reports the current status, and logs it if it has changed.
  ///
  /// @param problem the current problem, or null if the component works
  public void update(@Nullable String problem) {
    if (Objects.equals(problem, logged)) {
      return;
    }
    if (problem == null) {
      log.info("The {} works again", subject);
    } else if (logged == null) {
      log.warn("The {} is failing, and its messages are waiting: {}", subject, problem);
    } else {
      log.warn("The {} is still failing, for a different reason: {}", subject, problem);
    }
    logged = problem;
  }
}
