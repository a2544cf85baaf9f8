package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;

/// A message that a sink, bridge or webhook has given up on, and that waits in a [SetAsideList].
///
/// @param id the number within the list. The store assigns it, and never reuses it
/// @param atMillis when the message was set aside, by the system clock
/// @param reason why the last attempt has failed, for operators
/// @param retryState what the sender needs for a retry. The store treats it as opaque
public record SetAsideMessage(
    long id, long atMillis, String reason, Origin origin, Message message, byte[] retryState) {
  public static final byte[] NO_STATE = {};

  /// Where a message has waited before it was set aside.
  ///
  /// @param name the data rule of a sink's message, or the type of a webhook's event
  /// @param stream the ID of the rule's stream, or 0
  /// @param arrivalMillis the arrival time by the system clock, or 0 if it is unknown
  public record Origin(String name, long stream, long offset, long arrivalMillis) {
    public static final Origin UNKNOWN = new Origin("", 0, 0, 0);
  }

  /// The result of a retry that has failed.
  public record Refusal(long id, String reason, byte[] retryState) {}

  /// The approximate size in memory and in a command.
  public long bytes() {
    return (long) message.heapBytes() + reason.length() + origin.name.length() + retryState.length;
  }

  public SetAsideMessage withMessage(Message other) {
    return new SetAsideMessage(id, atMillis, reason, origin, other, retryState);
  }

  public SetAsideMessage withRetryState(byte[] other) {
    return new SetAsideMessage(id, atMillis, reason, origin, message, other);
  }

  /// Writes everything but the ID, which is part of the record's key.
  public void write(ByteWriter to) {
    to.variable(atMillis).sized(reason).sized(retryState).sized(origin.name);
    to.u8(origin.stream).variable(origin.offset).variable(origin.arrivalMillis);
    Records.writeMessage(to, message);
  }

  public static SetAsideMessage read(long id, ByteReader from) {
    long atMillis = from.variable();
    String reason = from.string();
    byte[] retryState = from.sized();
    var origin = new Origin(from.string(), from.u8(), from.variable(), from.variable());
    return new SetAsideMessage(id, atMillis, reason, origin, Records.readMessage(from), retryState);
  }
}
