package io.relais.broker.outbound;

import io.relais.broker.client.SessionStatus;
import io.relais.broker.loop.Outbox;
import io.relais.broker.outbound.Window.Sent;
import io.relais.broker.outbound.Window.State;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import org.jspecify.annotations.Nullable;

/// Handles the PUBACK, PUBREC and PUBCOMP packets of a subscriber.
///
/// Owner: the session's loop.
public final class SubscriberAcks {
  private final SessionStatus session;
  private final Outbound outbound;
  private final Outbox out;
  private final Window window;
  private final QueueSender queue;

  SubscriberAcks(Outbound outbound, Outbox out, Window window, QueueSender queue) {
    this.session = outbound.session();
    this.outbound = outbound;
    this.out = out;
    this.window = window;
    this.queue = queue;
  }

  public void onPuback(int packetId) throws MalformedPacket {
    assert session.loop().inEventLoop();
    Sent sent = unacknowledged(packetId);
    if (sent == null) {
      return;
    }
    if (!sent.is(State.SENT_QOS_1)) {
      throw wrongAck(PacketType.PUBACK, packetId, 2);
    }
    outbound.onAcknowledged(sent); // regardless of the reason code [MQTT-4.4.0-2] [MQTT-4.8.2-6]
  }

  public void onPubrec(int packetId, int reasonCode) throws MalformedPacket {
    assert session.loop().inEventLoop();
    Sent sent = unacknowledged(packetId);
    ProtocolVersion version = session.client().version();
    if (sent == null) {
      // The packet ID is unknown. Respond with PUBREL, except in two cases. First, a PUBREC with an
      // error code ends the exchange [MQTT-4.3.3-4]. Second, messages are being redelivered: some
      // clients repeat PUBREC after a reconnect, and if they got PUBREL before the redelivered
      // PUBLISH, they would treat that PUBLISH as a new message.
      if (reasonCode < 0x80 && !queue.isRedelivering()) {
        int code = version.isV5() ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND.code() : 0;
        out.writeAck(PacketType.PUBREL, packetId, code, version);
      }
      return;
    }
    if (sent.is(State.SENT_QOS_1)) {
      throw wrongAck(PacketType.PUBREC, packetId, 1);
    }
    if (sent.is(State.RELEASED)) {
      out.writeAck(PacketType.PUBREL, packetId, 0, version);
      return;
    }
    if (reasonCode >= 0x80) {
      outbound.onAcknowledged(sent);
      return;
    }
    sent.enter(State.RELEASED);
    if (!session.isPersistent()) {
      out.writeAck(PacketType.PUBREL, packetId, 0, version); // [MQTT-4.3.3-4]
      return;
    }
    session
        .loop()
        .lane()
        .submit(
            new Command.PubrecReceived(session.clientId(), session.epoch(), sent.sequence),
            outcome -> {
              if (session.isOpen() && outcome instanceof Outcome.Found) {
                out.writeAck(PacketType.PUBREL, packetId, 0, version);
              }
            });
  }

  public void onPubcomp(int packetId) {
    assert session.loop().inEventLoop();
    Sent sent = unacknowledged(packetId);
    if (sent != null && sent.is(State.RELEASED)) {
      outbound.onAcknowledged(sent);
    }
  }

  private @Nullable Sent unacknowledged(int packetId) {
    Sent sent = window.get(packetId);
    return sent == null || sent.is(State.DONE) ? null : sent;
  }

  private static MalformedPacket wrongAck(PacketType ack, int packetId, int qos) {
    return new MalformedPacket(
        ReasonCode.PROTOCOL_ERROR,
        "%s arrived for packet ID %d, which belongs to a QoS %d message"
            .formatted(ack, packetId, qos));
  }
}
