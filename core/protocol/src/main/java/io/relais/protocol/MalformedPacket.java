package io.relais.protocol;

/// The other side has broken the protocol. The exception contains the reason code for CONNACK or
/// DISCONNECT, and a message that says what is wrong and what would be right. It has no stack
/// trace, because a client can cause any number of them.
public final class MalformedPacket extends Exception {
  private static final long serialVersionUID = 1L;

  private final ReasonCode reason;

  public MalformedPacket(ReasonCode reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public ReasonCode reason() {
    return reason;
  }
}
