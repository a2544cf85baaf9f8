package io.relais.rest;

import io.relais.api.Json;
import io.relais.runtime.problem.ApiException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/// Explains what is wrong with the JSON body of a request.
public final class BodyErrors {
  private BodyErrors() {}

  public static ApiException of(DatabindException e) {
    return ApiException.invalid(field(e), message(e));
  }

  private static String message(DatabindException e) {
    return switch (e) {
      case UnrecognizedPropertyException unknown when unknown.getKnownPropertyIds() != null ->
          "is unknown; use " + listed(unknown.getKnownPropertyIds());
      case InvalidFormatException format when expected(format.getTargetType()) != null ->
          "is '%s', but must be %s".formatted(format.getValue(), expected(format.getTargetType()));
      case MismatchedInputException other when expected(other.getTargetType()) != null ->
          "must be " + expected(other.getTargetType());
      default -> firstLine(e.getOriginalMessage());
    };
  }

  /// Describes the JSON value that a Java type expects, for an error message.
  ///
  /// @return the description, or null if the type is not a basic JSON type
  private static @Nullable String expected(@Nullable Class<?> type) {
    if (type == null) {
      return null;
    }
    if (type.isEnum()) {
      return "one of "
          + listed(
              Arrays.stream(type.getEnumConstants())
                  .map(constant -> Json.MAPPER.convertValue(constant, String.class))
                  .toList());
    }
    if (type.isArray() || List.class.isAssignableFrom(type)) {
      return "a list, like [...]";
    }
    if (type.isRecord()) {
      return "an object with fields like "
          + Json.MAPPER.writeValueAsString(type.getRecordComponents()[0].getName());
    }
    return type == Instant.class
        ? "a time like 2027-01-31T12:00:00Z"
        : type == String.class
            ? "a string"
            : type == boolean.class || type == Boolean.class
                ? "true or false"
                : type.isPrimitive() || Number.class.isAssignableFrom(type) ? "a number" : null;
  }

  private static String listed(Collection<?> names) {
    return names.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  /// The path of the field, for example `properties.user[2]`.
  private static String field(DatabindException e) {
    var field = new StringBuilder();
    for (JacksonException.Reference part : e.getPath()) {
      if (part.getPropertyName() != null) {
        field.append(field.isEmpty() ? "" : ".").append(part.getPropertyName());
      } else {
        field.append('[').append(part.getIndex()).append(']');
      }
    }
    return field.isEmpty() ? "body" : field.toString();
  }

  /// Returns the first line of a message, with qualified Java class names shortened to simple
  /// names.
  static String firstLine(String message) {
    int end = message.indexOf('\n');
    String line = end < 0 ? message : message.substring(0, end);
    return line.replaceAll("`?io\\.relais\\.api\\.(?:\\w+[.$])*(\\w+)`?", "$1")
        .replaceAll("`java\\.(?:\\w+\\.)*(\\w+)`", "$1");
  }
}
