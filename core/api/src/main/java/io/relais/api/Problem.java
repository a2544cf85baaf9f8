package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of an error response, with the content type `application/problem+json` (RFC 9457).
///
/// @param type A URI that identifies the kind of error, such as
///   `https://relais.io/problems/no-quorum`. It is `about:blank` if the status code is sufficient.
/// @param title A short summary of the kind of error, such as `Not found`.
/// @param status The HTTP status code.
/// @param detail A human-readable explanation of this error. Null if there is none.
/// @param errors The invalid fields of the request. Null if the error is not about specific fields.
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Problem(
    String type,
    String title,
    int status,
    @Nullable String detail,
    @Nullable List<FieldError> errors) {

  /// A validation error in one field or query parameter of a request.
  ///
  /// @param field The path of the field, such as `rules[2].filter`, or the name of the query
  ///   parameter. Empty if the error concerns the whole body.
  /// @param message What is wrong with the field, such as `is missing`.
  public record FieldError(String field, String message) {
    /// Returns the error as one line in the form `field: message`. If the message already begins
    /// with the path of a nested field, returns only the message.
    public String sentence() {
      boolean namesField = message.startsWith(field + ".") || message.startsWith(field + "[");
      return namesField ? message : field + ": " + message;
    }
  }
}
