package io.relais.formats.tls;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Minimal ASN.1 support: enough to detect the type of a file, and to convert keys in legacy
/// formats to PKCS#8 for the JDK.
final class Der {
  static final String PKCS_12 = "PKCS12";

  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int SEQUENCE = 0x30;

  private Der() {}

  /// Returns the label that these bytes would have in PEM, or [#PKCS_12], or null if they are not
  /// DER.
  static @Nullable String label(byte[] der) {
    if (der.length < 16 || der[0] != SEQUENCE || contentAt(der, 0) > 6) {
      return null;
    }
    int at = contentAt(der, 0);
    boolean hasVersion = der[at] == INTEGER && der[at + 1] == 1;
    if (hasVersion && der[at + 2] == 3) {
      return PKCS_12;
    }
    if (at + contentLength(der, 0) != der.length) {
      return null;
    }
    if (hasVersion) {
      return switch (der[at + 3]) {
        case INTEGER -> "RSA PRIVATE KEY";
        case OCTET_STRING -> "EC PRIVATE KEY";
        default -> "PRIVATE KEY";
      };
    }
    int inner = contentAt(der, at);
    return inner < der.length && der[inner] == OBJECT_IDENTIFIER
        ? "ENCRYPTED PRIVATE KEY"
        : "CERTIFICATE";
  }

  /// Whether any element has an indefinite length. The JDK accepts indefinite lengths, but its
  /// parsing time grows with the square of their nesting depth. Detecting all other errors is left
  /// to the JDK.
  static boolean hasIndefiniteLength(byte[] der) {
    for (int at = 0; at + 1 < der.length; ) {
      if (der[at + 1] == (byte) 0x80) {
        return true;
      }
      int content = contentAt(der, at);
      if (content > der.length) {
        return false;
      }
      boolean hasParts = (der[at] & 0x20) != 0;
      at = content + (hasParts ? 0 : Math.clamp(contentLength(der, at), 0, der.length));
    }
    return false;
  }

  /// Converts an RSA or EC key in a legacy format to PKCS#8: `PrivateKeyInfo ::= SEQUENCE { INTEGER
  /// 0, AlgorithmIdentifier, OCTET STRING }`. Legacy formats do not contain the key's type, for
  /// example its curve, so the type is taken from the public key.
  static byte[] pkcs8(PublicKey publicKey, byte[] key) {
    ByteArrayOutputStream inside = new ByteArrayOutputStream();
    inside.writeBytes(new byte[] {INTEGER, 1, 0});
    inside.writeBytes(algorithm(publicKey));
    inside.writeBytes(tagged(OCTET_STRING, key));
    return tagged(SEQUENCE, inside.toByteArray());
  }

  /// Returns the `AlgorithmIdentifier` from `SubjectPublicKeyInfo ::= SEQUENCE {
  /// AlgorithmIdentifier, BIT STRING }`.
  private static byte[] algorithm(PublicKey publicKey) {
    byte[] encoded = publicKey.getEncoded();
    int start = contentAt(encoded, 0);
    int end = contentAt(encoded, start) + contentLength(encoded, start);
    return Arrays.copyOfRange(encoded, start, end);
  }

  private static int contentAt(byte[] der, int at) {
    int first = der[at + 1] & 0xFF;
    return at + 2 + (first < 0x80 ? 0 : first & 0x7F);
  }

  private static int contentLength(byte[] der, int at) {
    int first = der[at + 1] & 0xFF;
    if (first < 0x80) {
      return first;
    }
    int length = 0;
    for (int i = 0; i < (first & 0x7F); i++) {
      length = (length << 8) | (der[at + 2 + i] & 0xFF);
    }
    return length;
  }

  private static byte[] tagged(int tag, byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length < 0x80) {
      out.write(content.length);
    } else {
      int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + 7) / 8;
      out.write(0x80 | bytes);
      for (int i = bytes - 1; i >= 0; i--) {
        out.write(content.length >>> (8 * i));
      }
    }
    out.writeBytes(content);
    return out.toByteArray();
  }
}
