package io.relais.rules.jinja;

/// Thrown if a template cannot be parsed or rendered. The message completes a sentence that starts
/// with "The template". The exception has no stack trace, because every message from a device can
/// cause one.
public final class TemplateException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final boolean lacksValue;

  TemplateException(String message) {
    this(message, false);
  }

  TemplateException(String message, boolean lacksValue) {
    super(message);
    this.lacksValue = lacksValue;
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new TemplateException(message);
    }
  }

  static TemplateException unknown(String feature) {
    return new TemplateException("uses " + feature + ", which Relais does not support");
  }

  /// Whether the template used an undefined value. This is normal if a device publishes different
  /// values in separate messages on one topic, because each message then lacks some of them.
  public boolean lacksValue() {
    return lacksValue;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
