package io.relais.runtime.problem;

import io.relais.api.Problem;
import io.relais.api.Problem.FieldError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fails an API request with an error response.
public class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1;
  protected static final String TYPES = "https://relais.io/problems/";

  private final int status;
  private final String type;
  private final String title;
  private final transient List<FieldError> errors;
  private final transient Map<String, String> headers;

  protected ApiException(
      int status,
      String type,
      String title,
      @Nullable String detail,
      List<FieldError> errors,
      Map<String, String> headers) {
    super(detail, null, false, false);
    this.status = status;
    this.type = type;
    this.title = title;
    this.errors = List.copyOf(errors);
    this.headers = Map.copyOf(headers);
  }

  private static ApiException of(int status, String title, @Nullable String detail) {
    return new ApiException(status, "about:blank", title, detail, List.of(), Map.of());
  }

  public static ApiException badRequest(String detail) {
    return of(400, "Bad request", detail);
  }

  public static ApiException invalid(List<FieldError> errors) {
    String detail =
        errors.size() == 1 ? errors.getFirst().sentence() : errors.size() + " fields are invalid";
    return new ApiException(400, TYPES + "invalid", "Invalid request", detail, errors, Map.of());
  }

  public static ApiException invalid(String field, String message) {
    return invalid(List.of(new FieldError(field, message)));
  }

  public static ApiException unauthorized(String detail) {
    return new ApiException(
        401,
        "about:blank",
        "Unauthorized",
        detail,
        List.of(),
        Map.of("WWW-Authenticate", "Bearer realm=\"relais\""));
  }

  public static ApiException forbidden(String detail) {
    return of(403, "Forbidden", detail);
  }

  public static ApiException passwordChangeRequired() {
    return new ApiException(
        403,
        TYPES + "password-change-required",
        "Password change required",
        "First choose your own password with PUT /api/v1/session/password",
        List.of(),
        Map.of());
  }

  public static ApiException notFound(String detail) {
    return of(404, "Not found", detail);
  }

  public static ApiException methodNotAllowed(String allowed) {
    return new ApiException(
        405,
        "about:blank",
        "Method not allowed",
        "This path supports " + allowed,
        List.of(),
        Map.of("Allow", allowed));
  }

  public static ApiException tooLarge(String detail) {
    return of(413, "Content too large", detail);
  }

  public static ApiException conflict(String detail) {
    return of(409, "Conflict", detail);
  }

  public static ApiException preconditionFailed(String detail) {
    return of(412, "Precondition failed", detail);
  }

  /// Creates the exception for an error response from another node.
  public static ApiException of(Problem problem) {
    return new ApiException(
        problem.status(),
        problem.type(),
        problem.title(),
        problem.detail(),
        problem.errors() == null ? List.of() : problem.errors(),
        Map.of());
  }

  public static ApiException unavailable(String detail) {
    return of(503, "Unavailable", detail);
  }

  public static ApiException noReply(String detail) {
    return new ApiException(504, TYPES + "no-reply", "No reply", detail, List.of(), Map.of());
  }

  public static ApiException nodeNotResponding(String node, IOException cause) {
    return unavailable(
        "Node '%s' is not responding (%s); see 'relais ctl cluster status'"
            .formatted(
                node,
                Objects.requireNonNullElse(cause.getMessage(), "it has closed the connection")));
  }

  public static ApiException noQuorum(String detail) {
    return new ApiException(
        503, TYPES + "no-quorum", "No majority", detail, List.of(), Map.of("Retry-After", "5"));
  }

  public static ApiException internal() {
    return internal("The node failed; see its log");
  }

  public static ApiException internal(String detail) {
    return of(500, "Internal error", detail);
  }

  /// Returns a copy of this error with a prefix in front of its detail.
  public ApiException withDetailPrefix(String text) {
    return new ApiException(status, type, title, text + getMessage(), errors, headers);
  }

  public int status() {
    return status;
  }

  public Map<String, String> headers() {
    return headers;
  }

  public Problem problem() {
    return new Problem(type, title, status, getMessage(), errors.isEmpty() ? null : errors);
  }
}
