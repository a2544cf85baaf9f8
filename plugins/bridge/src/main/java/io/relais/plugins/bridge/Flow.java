package io.relais.plugins.bridge;

import io.relais.connectors.ConnectorThread;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/// The messages of one direction of a bridge, from their arrival until their sender has its
/// acknowledgement.
interface Flow {
  /// Takes a message that has its new topic.
  void offer(Packet.Publish message) throws InterruptedException;

  /// Acknowledges a message that does not cross.
  void dismiss(int qos, int packetId) throws InterruptedException;

  void onAnswer(int packetId, ReasonCode reason, Properties properties);

  /// Passes PUBREL on.
  void onRelease(int packetId);

  /// Passes PUBCOMP back.
  void onComplete(int packetId);

  /// Does what is due.
  ///
  /// @param timeoutMillis a message is repeated only on a new connection. So the link fails if an
  ///   answer takes longer
  /// @return why messages wait; null: they do not
  @Nullable String tick(long timeoutMillis);

  /// Whether no answer is awaited.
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
