package io.relais.protocol;

/// Thrown if the peer violates the protocol. It carries the reason code for CONNACK or DISCONNECT,
/// and a message that says what is wrong and what was expected. It has no stack trace, because a
/// client can cause any number of these exceptions.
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
