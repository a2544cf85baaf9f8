package io.relais.broker.client;

import io.relais.broker.AckLevel;
import io.relais.broker.loop.Outbox;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;

/// What `Inbound` and `Outbound` need from the connection of their client.
///
/// Owner: the connection's loop.
public interface ConnectionControl {
  String POLICY_FAILED = "a policy has failed";

  /// The client IDs of this node's bridges start with this.
  String BRIDGE_PREFIX = "$bridge/";

  Outbox outbox();

  ConnectionTrace trace();

  /// What the broker must do before it acknowledges messages of this client, unless a rule says
  /// otherwise.
  AckLevel ackLevel();

  /// The largest payload that the listener accepts.
  int payloadBytesMax();

  /// The name of the setting behind [#payloadBytesMax], for messages.
  String payloadSetting();

  /// See [io.relais.broker.loop.HugePackets#bytesMax].
  ///
  /// @return false if the heap has no room for the packet. Then the connection ends
  boolean admitHugePacket(int packetBytes, int heldBytes, int storedCopies);

  /// Whether the client is a bridge of this node.
  boolean isOfBridge();

  void send(Packet packet);

  /// Stops reading from the client, until [#resume] is called with the same reason.
  void pause(PauseReason reason);

  void resume(PauseReason reason);

  /// Ends the connection if the client's input has ended and all responses have been sent.
  void endIfHandled();

  /// Ends the connection. An MQTT 5 client is told why.
  void disconnect(ReasonCode reason, String description);

  /// Ends the connection of a 3.x client, which cannot be told that its message was refused.
  void closeRefused(ReasonCode reason, String description);

  /// Ends the connection without responding to a request that could be neither allowed nor denied,
  /// so that the client retries.
  void closeUndecided(String description);
}
