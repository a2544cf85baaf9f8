package io.relais.api;

import org.jspecify.annotations.Nullable;

/// Thrown by [ApiClient] if a node responds with an error status, or without the expected body. The
/// message is suitable for showing to a user. If the node cannot be reached at all, the client
/// throws a [java.io.IOException] instead.
public final class ApiFailure extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final transient @Nullable Problem problem;

  ApiFailure(String message, @Nullable Problem problem) {
    super(message);
    this.problem = problem;
  }

  static ApiFailure of(Problem problem) {
    var message = new StringBuilder(problem.title());
    if (problem.detail() != null) {
      message.append(": ").append(problem.detail());
    }
    if (problem.errors() != null && problem.errors().size() > 1) {
      for (Problem.FieldError error : problem.errors()) {
        message.append("\n  ").append(error.sentence());
      }
    }
    return new ApiFailure(message.toString(), problem);
  }

  /// Returns the error details from the node, including the HTTP status code.
  ///
  /// @return The details, or null if the response contained none that could be parsed.
  public @Nullable Problem problem() {
    return problem;
  }
}
