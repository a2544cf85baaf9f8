package io.relais.systemtests.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.Bytes;

/// Builds packets by hand, with strings given as bytes, so that tests can make any part invalid.
/// Parts that a method has no parameter for are valid: the lengths, and an empty property block in
/// MQTT 5.0.
final class Raw {
  /// Byte sequences that are not valid UTF-8: an overlong U+0000, a surrogate, a byte that never
  /// occurs in UTF-8, and a truncated sequence.
  static final byte[][] NOT_UTF8 = {
    Bytes.hex("61 c0 80"), Bytes.hex("ed a0 80"), Bytes.hex("61 ff"), Bytes.hex("61 e2 82")
  };

  static final byte[] WITH_NUL = {'a', 0, 'b'};

  private Raw() {}

  /// @param flags the connect flags in the variable header
  /// @param payload the payload, starting with the client id
  static byte[] connect(ProtocolVersion version, int flags, Bytes payload) {
    return connect(version, version.protocolName(), version.level(), flags, payload);
  }

  static byte[] connect(ProtocolVersion version, String name, int level, int flags, Bytes payload) {
    Bytes body = new Bytes().string(name).u8(level).u8(flags).u16(0);
    return noProperties(body, version).raw(payload.toArray()).packet(0x10);
  }

  /// Builds an MQTT 5.0 CONNECT whose property block contains the given bytes.
  static byte[] connect(Bytes properties, String clientId) {
    return new Bytes()
        .string("MQTT")
        .u8(5)
        .u8(2)
        .u16(0)
        .variable(properties.size())
        .raw(properties.toArray())
        .string(clientId)
        .packet(0x10);
  }

  /// @param packetId the packet id, which is omitted at QoS 0
  static byte[] publish(
      ProtocolVersion version, int firstByte, byte[] topic, int packetId, String payload) {
    Bytes body = new Bytes().binary(topic);
    if ((firstByte & 6) != 0) {
      body.u16(packetId);
    }
    return noProperties(body, version).raw(payload.getBytes(UTF_8)).packet(firstByte);
  }

  /// Builds an MQTT 5.0 PUBLISH at QoS 0 whose property block contains the given bytes.
  static byte[] publish(String topic, Bytes properties, String payload) {
    return new Bytes()
        .string(topic)
        .variable(properties.size())
        .raw(properties.toArray())
        .raw(payload.getBytes(UTF_8))
        .packet(0x30);
  }

  static byte[] subscribe(
      ProtocolVersion version, int firstByte, int packetId, byte[] filter, int options) {
    return noProperties(new Bytes().u16(packetId), version)
        .binary(filter)
        .u8(options)
        .packet(firstByte);
  }

  static byte[] unsubscribe(ProtocolVersion version, int firstByte, int packetId, byte[] filter) {
    return noProperties(new Bytes().u16(packetId), version).binary(filter).packet(firstByte);
  }

  /// Appends an empty property block in MQTT 5.0, and nothing in 3.x.
  static Bytes noProperties(Bytes to, ProtocolVersion version) {
    return version.isV5() ? to.u8(0) : to;
  }
}
