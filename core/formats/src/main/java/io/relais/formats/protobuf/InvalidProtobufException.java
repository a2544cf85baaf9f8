package io.relais.formats.protobuf;

/// The message says what is wrong with some bytes. It has no stack trace, because a device can
/// cause thousands of them a second.
public final class InvalidProtobufException extends Exception {
  private static final long serialVersionUID = 1;

  public InvalidProtobufException(String message) {
    super(message, null, false, false);
  }
}
