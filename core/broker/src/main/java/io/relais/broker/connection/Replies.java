package io.relais.broker.connection;

import io.relais.broker.client.ConnectionTrace;
import io.relais.broker.loop.Outbox;
import io.relais.broker.trace.TimelineEntry.Direction;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends all packets except PUBLISH to a client. It adapts them to the MQTT version and to what the
/// client accepts.
///
/// Owner: the connection's loop.
final class Replies {
  private static final Logger LOG = LoggerFactory.getLogger(Replies.class);

  private final Outbox outbox;
  private final ConnectionTrace trace;
  private ProtocolVersion version = ProtocolVersion.MQTT_3_1_1;
  private int packetBytesMax = Integer.MAX_VALUE;
  private boolean wantsProblemInformation = true; // the client's Request Problem Information flag
  private boolean closed;

  Replies(Outbox outbox, ConnectionTrace trace) {
    this.outbox = outbox;
    this.trace = trace;
  }

  Outbox outbox() {
    return outbox;
  }

  ProtocolVersion version() {
    return version;
  }

  void onConnect(Packet.Connect connect) {
    Properties properties = connect.properties();
    version = connect.version();
    packetBytesMax =
        (int)
            Math.min(
                properties.longValue(Property.MAXIMUM_PACKET_SIZE, Integer.MAX_VALUE),
                Integer.MAX_VALUE);
    wantsProblemInformation = properties.intValue(Property.REQUEST_PROBLEM_INFORMATION, 1) == 1;
  }

  /// Chooses the MQTT version in which to encode the CONNACK that refuses a malformed CONNECT, so
  /// that the client can parse the CONNACK.
  ///
  /// @param level the protocol level in CONNECT, which may be invalid
  void onMalformedConnect(int level) {
    version =
        switch (level) {
          case 3 -> ProtocolVersion.MQTT_3_1;
          case 0, 1, 2, 4 -> ProtocolVersion.MQTT_3_1_1;
          default -> ProtocolVersion.MQTT_5;
        };
  }

  // ---- ending

  /// Refuses a client with a CONNACK.
  ///
  /// @param detail the explanation, or null for none
  /// @return false if this MQTT version has no CONNACK code for the reason
  boolean refuse(ReasonCode reason, @Nullable String detail, Properties.Builder properties) {
    if (!version.isV5()) {
      if (detail != null) {
        // only a trace can show the detail, because a 3.x CONNACK has no reason string
        trace.note("refused: " + detail);
      }
      return reason.connackCodeV3() > 0
          && answer(new Packet.Connack(false, reason, Properties.NONE));
    }
    if (detail != null) {
      properties.add(Property.REASON_STRING, detail);
    }
    return reason.mayStandIn(PacketType.CONNACK)
        && answer(new Packet.Connack(false, reason, properties.build()));
  }

  /// Sends DISCONNECT, if this MQTT version has it.
  void disconnect(ReasonCode reason, @Nullable String detail, Properties.Builder properties) {
    // DISCONNECT has no reason code for a ban.
    ReasonCode sentReason = reason == ReasonCode.BANNED ? ReasonCode.ADMINISTRATIVE_ACTION : reason;
    if (version.isV5() && sentReason.mayStandIn(PacketType.DISCONNECT)) {
      if (detail != null) {
        properties.add(Property.REASON_STRING, detail);
      }
      answer(new Packet.Disconnect(sentReason, properties.build()));
    } else if (detail != null) {
      trace.note("is disconnected: " + detail);
    }
  }

  // ---- all packets

  /// Sends a packet and records it in the timeline of packets that operators can inspect, even if
  /// no operator is tracing this client.
  ///
  /// @return false if the packet is larger than the client accepts
  boolean answer(Packet packet) {
    Packet sent = trySend(packet);
    if (sent == null) {
      return false;
    }
    trace.recordPacket(Direction.OUT, sent, version, PacketEncoder.size(sent, version));
    return true;
  }

  void send(Packet packet) {
    var unused = trySend(packet);
  }

  /// Sends a packet, without its reason string and user properties if necessary.
  ///
  /// @return the packet as it was sent, or null if nothing was sent
  private @Nullable Packet trySend(Packet packet) {
    if (closed) {
      return null;
    }
    Packet sent = packet;
    if (version.isV5()) {
      boolean mayExplain = packet instanceof Packet.Connack || packet instanceof Packet.Disconnect;
      if (!wantsProblemInformation && !mayExplain) { // [MQTT-3.1.2-29]
        sent = withoutExplanation(packet);
      }
      if (isTooLarge(sent)) {
        sent = withoutExplanation(sent);
        if (isTooLarge(sent)) {
          LOG.debug("{} does not accept a packet as large as this {}", trace, packet.type());
          return null;
        }
      }
    }
    outbox.write(sent, version);
    return sent;
  }

  void close() {
    closed = true;
    outbox.close();
  }

  private boolean isTooLarge(Packet packet) {
    return PacketEncoder.size(packet, version) > packetBytesMax;
  }

  /// Returns the packet without its reason string and user properties. [MQTT-3.2.2-19]
  /// [MQTT-3.2.2-20]
  private static Packet withoutExplanation(Packet packet) {
    return switch (packet) {
      case Packet.Connack p ->
          new Packet.Connack(p.sessionPresent(), p.reason(), stripped(p.properties()));
      case Packet.Puback p -> new Packet.Puback(p.packetId(), p.reason(), stripped(p.properties()));
      case Packet.Pubrec p -> new Packet.Pubrec(p.packetId(), p.reason(), stripped(p.properties()));
      case Packet.Pubrel p -> new Packet.Pubrel(p.packetId(), p.reason(), stripped(p.properties()));
      case Packet.Pubcomp p ->
          new Packet.Pubcomp(p.packetId(), p.reason(), stripped(p.properties()));
      case Packet.Suback p ->
          new Packet.Suback(p.packetId(), stripped(p.properties()), p.reasons());
      case Packet.Unsuback p ->
          new Packet.Unsuback(p.packetId(), stripped(p.properties()), p.reasons());
      case Packet.Disconnect p -> new Packet.Disconnect(p.reason(), stripped(p.properties()));
      case Packet.Auth p -> new Packet.Auth(p.reason(), stripped(p.properties()));
      case Packet.Connect p -> p;
      case Packet.Publish p -> p;
      case Packet.Subscribe p -> p;
      case Packet.Unsubscribe p -> p;
      case Packet.Pingreq p -> p;
      case Packet.Pingresp p -> p;
    };
  }

  private static Properties stripped(Properties properties) {
    List<Properties.Entry> remaining =
        properties.entries().stream()
            .filter(
                e ->
                    e.property() != Property.REASON_STRING
                        && e.property() != Property.USER_PROPERTY)
            .toList();
    return Properties.of(remaining);
  }
}
