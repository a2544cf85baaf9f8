package io.relais.formats.protobuf;

/// Thrown if bytes are not valid Protobuf. The exception has no stack trace, because a device can
/// cause thousands of them per second.
public final class InvalidProtobufException extends Exception {
  private static final long serialVersionUID = 1;

  public InvalidProtobufException(String message) {
    super(message, null, false, false);
  }
}
