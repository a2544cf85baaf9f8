package io.relais.protocol;

import static java.util.Objects.requireNonNull;

/// A view of a PUBACK, PUBREC, PUBREL or PUBCOMP in a byte array. As with [PublishView], one
/// instance is reused for many packets.
///
/// Owner: the connection that reads the packet. The array must not change before [#toPacket()] is
/// called.
public final class AckView {
  private PacketType type = PacketType.PUBACK;
  private int packetId;
  private int reasonCode;
  private byte[] array = {};
  private int propertiesStart;
  private int propertiesEnd;

  void onAck(PacketType type, int packetId, int reasonCode) {
    // skip a redundant write, because storing a reference costs a memory fence with the G1
    // collector
    if (this.type != type) {
      this.type = type;
    }
    this.packetId = packetId;
    this.reasonCode = reasonCode;
  }

  void onProperties(byte[] array, int start, int end) {
    if (this.array != array) {
      this.array = array;
    }
    propertiesStart = start;
    propertiesEnd = end;
  }

  public PacketType type() {
    return type;
  }

  /// Returns the packet ID, 1 to 65,535.
  public int packetId() {
    return packetId;
  }

  /// Returns the packet's reason code, 0 to 255, which is always valid for [ReasonCode#of]. It is 0
  /// in MQTT 3.x.
  public int reasonCode() {
    return reasonCode;
  }

  /// Returns the packet as a record, with its properties.
  public Packet toPacket() {
    ReasonCode reason = requireNonNull(ReasonCode.of(reasonCode), "a reason that was not checked");
    Properties properties = Fields.trustedProperties(array, propertiesStart, propertiesEnd);
    return switch (type) {
      case PUBACK -> new Packet.Puback(packetId, reason, properties);
      case PUBREC -> new Packet.Pubrec(packetId, reason, properties);
      case PUBREL -> new Packet.Pubrel(packetId, reason, properties);
      case PUBCOMP -> new Packet.Pubcomp(packetId, reason, properties);
      default -> throw new IllegalStateException("No view is made of " + type);
    };
  }
}
