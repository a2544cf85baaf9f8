package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;

/// The little that a listener must know of a TLS client's first record before an engine reads it
/// (RFC 8446, 4.1.2 and 5.1).
final class HelloRecord {
  static final int HANDSHAKE = 22;

  private static final int HEADER_BYTES = 5;
  private static final int MESSAGE_HEADER_BYTES = 4;
  private static final int VERSION_AND_RANDOM_BYTES = 34;
  private static final int MAX_FRAGMENT_LENGTH = 1;

  private HelloRecord() {}

  /// How many bytes to wait for, as far as these tell.
  static int length(ByteBuf first) {
    boolean isHandshake = first.readableBytes() >= HEADER_BYTES && first.getByte(0) == HANDSHAKE;
    return HEADER_BYTES + (isHandshake ? first.getUnsignedShort(3) : 0);
  }

  /// Whether this is a whole ClientHello that does not ask for small records.
  static boolean allowsLargeRecords(byte[] hello) {
    int at = HEADER_BYTES + MESSAGE_HEADER_BYTES + VERSION_AND_RANDOM_BYTES;
    at += 1 + byteAt(hello, at); // session ID
    at += 2 + shortAt(hello, at); // cipher suites
    at += 1 + byteAt(hello, at); // compression
    int end = at + 2 + shortAt(hello, at);
    for (at += 2; at < hello.length; at += 4 + shortAt(hello, at + 2)) {
      if (shortAt(hello, at) == MAX_FRAGMENT_LENGTH) {
        return false;
      }
    }
    return end == hello.length;
  }

  private static int shortAt(byte[] bytes, int at) {
    return byteAt(bytes, at) << 8 | byteAt(bytes, at + 1);
  }

  private static int byteAt(byte[] bytes, int at) {
    return at < bytes.length ? bytes[at] & 0xFF : 0;
  }
}
