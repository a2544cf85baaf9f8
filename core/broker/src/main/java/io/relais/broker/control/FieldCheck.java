package io.relais.broker.control;

import io.relais.api.Problem.FieldError;
import io.relais.broker.access.AddressRange;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.runtime.problem.ApiException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the errors in the fields of a request, so that the response can list all of them.
public final class FieldCheck {
  public static final int NAME_BYTES_MAX = 1_024;
  public static final int PASSWORD_MIN = 8;
  static final int PASSWORD_MAX = 1_024;

  private final List<FieldError> errors = new ArrayList<>();

  public FieldCheck require(boolean condition, String field, String message) {
    if (!condition) {
      errors.add(new FieldError(field, message));
    }
    return this;
  }

  /// @param problem the error message, or null if the field is valid
  public FieldCheck none(String field, @Nullable String problem) {
    return require(problem == null, field, String.valueOf(problem));
  }

  /// Checks that a name is present, has no control characters and is not too long.
  public String name(String field, @Nullable String value) {
    require(value != null && !value.isEmpty(), field, "is missing");
    String text = value == null ? "" : value;
    require(
        text.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX,
        field,
        "has more than " + NAME_BYTES_MAX + " bytes");
    require(
        text.codePoints().noneMatch(Character::isISOControl),
        field,
        "contains a control character");
    return text;
  }

  /// Checks a new password.
  public String password(String field, @Nullable String value) {
    require(value != null && !value.isEmpty(), field, "is missing");
    String text = value == null ? "" : value;
    require(
        text.isEmpty() || text.length() >= PASSWORD_MIN,
        field,
        "has fewer than " + PASSWORD_MIN + " characters");
    require(text.length() <= PASSWORD_MAX, field, "has more than " + PASSWORD_MAX + " characters");
    return text;
  }

  public <T> T present(String field, @Nullable T value, T otherwise) {
    require(value != null, field, "is missing");
    return value == null ? otherwise : value;
  }

  /// Parses a topic filter. Returns `#` if it is invalid.
  public SubscriptionFilter filter(String field, String text) {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      require(false, field, String.valueOf(e.getMessage()));
      return new SubscriptionFilter(SubscriptionFilter.Kind.PLAIN, null, "#");
    }
  }

  /// Parses an address or a range. Returns null if it is missing or invalid.
  public @Nullable AddressRange range(String field, @Nullable String text) {
    try {
      return text == null ? null : AddressRange.parse(text);
    } catch (IllegalArgumentException e) {
      require(false, field, String.valueOf(e.getMessage()));
      return null;
    }
  }

  public int qos(String field, @Nullable Integer value, int defaultQos) {
    int qos = value == null ? defaultQos : value;
    require(qos >= 0 && qos <= 2, field, "is " + qos + ", but must be 0, 1 or 2");
    return qos;
  }

  /// Returns the first error as a sentence, or null if there are no errors.
  public @Nullable String first() {
    return errors.isEmpty() ? null : errors.getFirst().field() + " " + errors.getFirst().message();
  }

  public void throwIfAny() {
    if (!errors.isEmpty()) {
      throw ApiException.invalid(errors);
    }
  }
}
