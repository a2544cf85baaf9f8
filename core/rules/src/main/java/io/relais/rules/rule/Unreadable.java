package io.relais.rules.rule;

import java.util.Locale;

/// Thrown if a data rule cannot turn a message into data points. The exception has no stack trace,
/// because a device can send thousands of such messages per second.
public final class Unreadable extends Exception {
  private static final long serialVersionUID = 1;

  public enum Reason {
    BINARY,
    INVALID_JSON,
    INVALID_LINE_PROTOCOL,
    INVALID_NUMBER,
    INVALID_TIME,
    WRONG_CLOCK,
    TOO_LARGE,
    INVALID_PAYLOAD,
    NO_BIRTH,
    SCHEMA,
    EXPRESSION,
    INVALID_TOPIC,
    LOOP,
    NO_POINT,
    BAD_QUALITY,
    NEW_SERIES,
    NEEDS_DECIMAL,
    NEEDS_TIME_ZONE,
    EXPIRED
  }

  private final Reason reason;
  private final String detail;

  public Unreadable(Reason reason, String detail) {
    super(null, null, false, false);
    this.reason = reason;
    this.detail = Texts.name(Texts.cut(detail, 400));
  }

  /// The reason as a label, like `invalid-json`.
  public String reason() {
    return reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  @Override
  public String getMessage() {
    return detail;
  }
}
