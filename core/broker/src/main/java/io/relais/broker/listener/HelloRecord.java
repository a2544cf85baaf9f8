package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import java.util.BitSet;

/// Parses the few parts of a TLS client's first record that a listener needs before a TLS engine
/// reads the record (RFC 8446, 4.1.2 and 5.1).
final class HelloRecord {
  static final int HANDSHAKE = 22;

  private static final int HEADER_BYTES = 5;
  private static final int MESSAGE_HEADER_BYTES = 4;
  private static final int VERSION_AND_RANDOM_BYTES = 34;
  private static final int MAX_FRAGMENT_LENGTH = 1;
  private static final int SIGNATURE_ALGORITHMS = 13;
  private static final int SHA_1 = 2;
  private static final int SHA_256 = 4;

  private HelloRecord() {}

  /// Returns how many bytes to wait for: the length of the whole record, or only of its header if
  /// the header is incomplete or does not begin a handshake record.
  static int length(ByteBuf first) {
    boolean isHandshake = first.readableBytes() >= HEADER_BYTES && first.getByte(0) == HANDSHAKE;
    return HEADER_BYTES + (isHandshake ? first.getUnsignedShort(3) : 0);
  }

  /// Whether this is a complete ClientHello that BoringSSL would handle correctly. It is not if the
  /// client sends the `max_fragment_length` extension, which BoringSSL ignores. It is also not if
  /// BoringSSL might sign with SHA-1, which it does even if the JDK's security settings forbid
  /// that.
  static boolean suitsBoringSsl(byte[] hello) {
    int at = HEADER_BYTES + MESSAGE_HEADER_BYTES + VERSION_AND_RANDOM_BYTES;
    at += 1 + byteAt(hello, at); // session ID
    at += 2 + shortAt(hello, at); // cipher suites
    at += 1 + byteAt(hello, at); // compression
    int end = at + 2 + shortAt(hello, at);
    // without a signature_algorithms extension, TLS 1.2 defaults to SHA-1
    boolean avoidsSha1 = false;
    for (at += 2; at < hello.length; at += 4 + shortAt(hello, at + 2)) {
      if (shortAt(hello, at) == MAX_FRAGMENT_LENGTH) {
        return false;
      }
      if (shortAt(hello, at) == SIGNATURE_ALGORITHMS) {
        avoidsSha1 = avoidsSha1(hello, at + 6, at + 4 + shortAt(hello, at + 2));
      }
    }
    return avoidsSha1 && end == hello.length;
  }

  /// Whether the server can avoid SHA-1 with any type of key. This is true if, for each signature
  /// algorithm (such as RSA) that the client offers with SHA-1, it also offers SHA-256.
  private static boolean avoidsSha1(byte[] hello, int start, int end) {
    var weak = new BitSet();
    var strong = new BitSet();
    for (int at = start; at < Math.min(end, hello.length); at += 2) {
      if (hello[at] == SHA_1 || hello[at] == SHA_256) {
        (hello[at] == SHA_1 ? weak : strong).set(byteAt(hello, at + 1));
      }
    }
    weak.andNot(strong);
    return weak.isEmpty();
  }

  private static int shortAt(byte[] bytes, int at) {
    return byteAt(bytes, at) << 8 | byteAt(bytes, at + 1);
  }

  private static int byteAt(byte[] bytes, int at) {
    return at < bytes.length ? bytes[at] & 0xFF : 0;
  }
}
