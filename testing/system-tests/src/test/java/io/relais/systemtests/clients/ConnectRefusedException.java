package io.relais.systemtests.clients;

/// The broker refused a CONNECT.
final class ConnectRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final int code;

  /// @param code the reason code in the CONNACK
  ConnectRefusedException(int code) {
    super("the broker refused the connection with code 0x%02X".formatted(code));
    this.code = code;
  }

  int code() {
    return code;
  }
}
