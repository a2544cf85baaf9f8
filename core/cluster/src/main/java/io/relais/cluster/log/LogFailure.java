package io.relais.cluster.log;

import org.jspecify.annotations.Nullable;

/// The log could not be opened, or has refused a request.
public final class LogFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LogFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
