package io.relais.broker.client;

import io.relais.broker.loop.Outbox;
import io.relais.broker.settings.AckLevel;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;

/// What `Inbound` and `Outbound` need from the connection of their client.
///
/// Owner: the connection's loop.
public interface ConnectionControl {
  String POLICY_FAILED = "a policy has failed";

  /// The prefix of the client IDs of this node's bridges.
  String BRIDGE_PREFIX = "$bridge/";

  Outbox outbox();

  ConnectionTrace trace();

  /// How safely this client's messages are stored before they are acknowledged, unless an `AckRule`
  /// for the topic overrides it.
  AckLevel ackLevel();

  /// The largest payload that the listener accepts.
  int payloadBytesMax();

  /// The name of the setting that determines [#payloadBytesMax], for error messages.
  String payloadSetting();

  /// Checks whether the heap has room for a very large packet. See
  /// [io.relais.broker.loop.HugePackets#bytesMax].
  ///
  /// @return false if there is no room, in which case the connection is closed
  boolean admitHugePacket(int packetBytes, int heldBytes, int storedCopies);

  /// Whether the client is a bridge of this node.
  boolean isOfBridge();

  void send(Packet packet);

  /// Stops reading from the client, until [#resume] is called with the same reason.
  void pause(PauseReason reason);

  void resume(PauseReason reason);

  /// Ends the connection if the client has closed its side, and all responses to its packets have
  /// been sent.
  void endIfHandled();

  /// Ends the connection. An MQTT 5 client is told why.
  void disconnect(ReasonCode reason, String description);

  /// Ends the connection of a 3.x client, which cannot be told that its message was refused.
  void closeRefused(ReasonCode reason, String description);

  /// Ends the connection without a response, so that the client reconnects and tries again. Used
  /// when a policy or an interceptor has failed, and so has neither allowed nor denied the client's
  /// request.
  void closeUndecided(String description);
}
