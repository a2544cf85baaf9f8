package io.relais.telemetry.jinja;

/// Why a template has no result. Its message continues "The template". It has no stack trace,
/// because each message of a device can cause one.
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

  /// Whether it has used an undefined value. That is usual where several values share a topic.
  public boolean lacksValue() {
    return lacksValue;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
