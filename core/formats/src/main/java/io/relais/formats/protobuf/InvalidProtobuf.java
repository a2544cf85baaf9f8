package io.relais.formats.protobuf;

/// The message says what is wrong with some bytes. It has no stack trace, because a device can
/// cause thousands of them a second.
public final class InvalidProtobuf extends Exception {
  private static final long serialVersionUID = 1;

  public InvalidProtobuf(String message) {
    super(message, null, false, false);
  }
}
