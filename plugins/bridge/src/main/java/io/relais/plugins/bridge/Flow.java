package io.relais.plugins.bridge;

import io.relais.connectors.ConnectorThread;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/// Handles the messages in one direction of a bridge, from their arrival until they are
/// acknowledged to their sender.
interface Flow {
  /// Accepts a message whose topic has already been mapped.
  ///
  /// @param original the message as its sender has sent it
  void offer(Packet.Publish message, Packet.Publish original) throws InterruptedException;

  /// Accepts a message that cannot be forwarded.
  void giveUp(Packet.Publish original, String reason) throws InterruptedException;

  /// Acknowledges a message without forwarding it.
  void dismiss(int qos, int packetId) throws InterruptedException;

  void onAnswer(int packetId, ReasonCode reason, Properties properties);

  /// Forwards a PUBREL to the receiver.
  void onRelease(int packetId);

  /// Forwards a PUBCOMP to the sender.
  void onComplete(int packetId);

  /// Runs the periodic work that is due.
  ///
  /// @param timeoutMillis how long to wait for an acknowledgement. After that, the connection is
  ///   treated as failed, because MQTT resends a message only on a new connection
  /// @return why messages are delayed, or null if they are not
  @Nullable String tick(long timeoutMillis);

  /// Whether no acknowledgement is outstanding.
  boolean isIdle();

  static Packet acknowledgement(int qos, int packetId) {
    return qos == 1
        ? new Packet.Puback(packetId, ReasonCode.SUCCESS, Properties.NONE)
        : new Packet.Pubrec(packetId, ReasonCode.SUCCESS, Properties.NONE);
  }

  static void reject(ConnectorThread thread, Packet.Publish message, String reason) {
    thread.onRejected(
        message.topic(), message.payload(), reason + "; its topic is " + message.topic());
  }
}
