package io.relais.protocol;

import static io.relais.protocol.Fields.malformed;

import java.util.Arrays;

/// Reads the fields of a packet sequentially, for decoding the packet into a record.
///
/// Owner: the method that created the reader.
final class Reader {
  private final byte[] a;
  private int at;
  private final int end;

  Reader(byte[] a, int at, int end) {
    this.a = a;
    this.at = at;
    this.end = end;
  }

  boolean atEnd() {
    return at == end;
  }

  int unsignedByte(String fieldName) throws MalformedPacket {
    int start = at;
    at = Fields.bytesEnd(a, at, end, 1, fieldName);
    return a[start] & 0xFF;
  }

  int unsignedShort(String fieldName) throws MalformedPacket {
    int start = at;
    at = Fields.bytesEnd(a, at, end, 2, fieldName);
    return Fields.unsignedShort(a, start);
  }

  int packetId(PacketType type) throws MalformedPacket {
    int id = Fields.packetId(a, at, end, type);
    at += 2;
    return id;
  }

  String string(String fieldName) throws MalformedPacket {
    int start = at + 2;
    at = Fields.stringEnd(a, at, end, fieldName);
    return Fields.string(a, start, at);
  }

  /// Reads a topic name. It must not be empty or contain wildcards.
  String topic(String fieldName) throws MalformedPacket {
    int start = at + 2;
    String topic = string(fieldName);
    if (topic.isEmpty()) { // [MQTT-4.7.3-1] [v3:MQTT-4.7.3-1]
      throw new MalformedPacket(ReasonCode.TOPIC_NAME_INVALID, fieldName + " is empty");
    }
    Fields.checkNoWildcard(a, start, at, ReasonCode.TOPIC_NAME_INVALID, fieldName);
    return topic;
  }

  byte[] binary(String fieldName) throws MalformedPacket {
    int start = at + 2;
    at = Fields.binaryEnd(a, at, end, fieldName);
    return Arrays.copyOfRange(a, start, at);
  }

  ReasonCode reason(PacketType in) throws MalformedPacket {
    return Fields.reason(unsignedByte("The Reason Code of " + in), in);
  }

  /// Reads the Property Length field and the properties that follow it.
  Properties properties(PacketType in, boolean will, Sender from) throws MalformedPacket {
    int length = Fields.variable(a, at, end, "The Property Length of " + in);
    int start = at + PacketEncoder.variableSize(length);
    at = Fields.bytesEnd(a, start, end, length, "The properties of " + in);
    Fields.checkProperties(a, start, at, in, will, from, null);
    return Fields.trustedProperties(a, start, at);
  }

  void expectEnd(PacketType type) throws MalformedPacket {
    if (at != end) {
      throw malformed("%d unexpected bytes follow the last field of %s".formatted(end - at, type));
    }
  }
}
