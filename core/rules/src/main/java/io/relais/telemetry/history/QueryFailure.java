package io.relais.telemetry.history;

/// A query is wrong, or needs more time or memory than it may use.
public final class QueryFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  public QueryFailure(String message) {
    super(message);
  }
}
