package io.relais.rules.history;

/// Thrown if a query is invalid, or needs more time or memory than it may use.
public final class QueryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public QueryException(String message) {
    super(message);
  }
}
