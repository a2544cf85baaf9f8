package io.relais.cluster.log;

import org.jspecify.annotations.Nullable;

/// The log could not be opened, or has refused a request.
public final class LogException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isDamage;

  public LogException(String message, @Nullable Throwable cause) {
    this(message, cause, false);
  }

  public LogException(String message, @Nullable Throwable cause, boolean isDamage) {
    super(message, cause);
    this.isDamage = isDamage;
  }

  /// Whether entries that this node has stored are corrupt or missing.
  public boolean isDamage() {
    return isDamage;
  }
}
