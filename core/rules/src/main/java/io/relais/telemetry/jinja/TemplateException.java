package io.relais.telemetry.jinja;

/// Why a template has no result. Its message continues "The template". It has no stack trace,
/// because each message of a device can cause one.
public final class TemplateException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final boolean lacksValue;

  TemplateException(String why) {
    this(why, false);
  }

  TemplateException(String why, boolean lacksValue) {
    super(why);
    this.lacksValue = lacksValue;
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new TemplateException(otherwise);
    }
  }

  static TemplateException unknown(String what) {
    return new TemplateException("uses " + what + ", which Relais does not support");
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
