package io.relais.formats.tls;

import io.relais.formats.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds certificates and keys in a PEM or DER file. Error messages contain the file name, but
/// nothing from key files.
public final class Pem {
  /// Matches a PEM block. Group 1 is its label, and group 2 is its Base64 content.
  public static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  /// The size limit for a private key: three times the size of the largest RSA key. A limit is
  /// needed because the time that the JDK takes for a key can grow with the square of its size.
  private static final int KEY_BYTES_MAX = 32 << 10;

  record Block(String label, byte[] der) {}

  private Pem() {}

  /// @return at least one certificate
  public static List<X509Certificate> certificates(TlsFile file) throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(file)) {
      if (block.label.equals("CERTIFICATE") || block.label.equals("X509 CERTIFICATE")) {
        String damaged = file + ": certificate " + (certificates.size() + 1) + " is damaged";
        if (Der.hasIndefiniteLength(block.der)) {
          throw new IOException(damaged + ": a part of it has no length, which DER requires");
        }
        try {
          certificates.add(
              (X509Certificate)
                  CertificateFactory.getInstance("X.509")
                      .generateCertificate(new ByteArrayInputStream(block.der)));
        } catch (CertificateException | RuntimeException e) { // the JDK throws both for bad input
          throw new IOException(
              String.valueOf(e.getMessage()).contains("Only named ECParameters")
                  ? "%s: certificate %d has explicit curve parameters, which are not supported; use a named curve"
                      .formatted(file, certificates.size() + 1)
                  : damaged,
              e);
        }
      }
    }
    if (certificates.isEmpty()) {
      throw new IOException(
          file + ": contains no certificate (expected -----BEGIN CERTIFICATE-----, or DER)");
    }
    return certificates;
  }

  /// Returns the certificates of a PEM or DER file as plain PEM, for libraries that take a string.
  public static String certificatesText(TlsFile file) throws IOException {
    Base64.Encoder base64 = Base64.getMimeEncoder(64, new byte[] {'\n'});
    var text = new StringBuilder();
    for (X509Certificate certificate : certificates(file)) {
      try {
        text.append("-----BEGIN CERTIFICATE-----\n")
            .append(base64.encodeToString(certificate.getEncoded()))
            .append("\n-----END CERTIFICATE-----\n");
      } catch (CertificateException e) {
        throw new IOException(file + ": a certificate is damaged", e);
      }
    }
    return text.toString();
  }

  /// Decodes a PEM file. Its blocks are ASCII, and the text around them may contain any bytes.
  public static String text(TlsFile file) throws IOException {
    String text = SavedText.lenient(file.bytes());
    if (text.contains("-\0B\0E\0G\0I\0N")) {
      throw new IOException(file + ": is UTF-16 without a byte order mark; save it as UTF-8");
    }
    return text;
  }

  /// Returns the first public key in a PEM file, in the X.509 encoding.
  public static byte[] publicKey(TlsFile file) throws IOException {
    for (Block block : blocks(file)) {
      if (block.label.equals("PUBLIC KEY")) {
        return block.der;
      }
    }
    throw new IOException(file + ": contains no public key (expected -----BEGIN PUBLIC KEY-----)");
  }

  /// Returns the first private key in the file, decrypted if necessary.
  static Block key(TlsFile file, @Nullable String password) throws IOException {
    for (Block block : blocks(file)) {
      if (!block.label.matches("(RSA |EC |ENCRYPTED )?PRIVATE KEY")) {
        continue; // skip EC PARAMETERS, or certificates in the same file
      }
      if (block.der.length > KEY_BYTES_MAX) {
        throw new IOException(
            "%s: the private key is damaged: it has %d bytes, but a key has at most %d"
                .formatted(file, block.der.length, KEY_BYTES_MAX));
      }
      return block.label.startsWith("ENCRYPTED")
          ? EncryptedKey.ofPkcs8(file, block.der, requirePassword(file, password))
          : block;
    }
    // An encrypted key in a legacy format has headers, so the BLOCK pattern does not match it.
    if (text(file).contains("Proc-Type: 4,ENCRYPTED")) {
      return EncryptedKey.ofOldFormat(file, requirePassword(file, password));
    }
    throw new IOException(
        file + ": contains no private key (expected -----BEGIN PRIVATE KEY-----, or DER)");
  }

  private static String requirePassword(TlsFile file, @Nullable String password)
      throws IOException {
    if (Pem.class.getResource("/org/bouncycastle/openssl/PEMParser.class") == null) {
      throw new IOException(
          file
              + ": the private key is encrypted; to read it, add org.bouncycastle:bcpkix-jdk18on to the class path");
    }
    if (password == null) {
      throw new IOException(
          "%s: the private key is encrypted; remove the password with `openssl pkey -in %s`, or for a listener set tls.key-password-file"
              .formatted(file, file.path().getFileName()));
    }
    return password;
  }

  private static List<Block> blocks(TlsFile file) throws IOException {
    String label = Der.label(file.bytes());
    if (label != null) {
      return List.of(new Block(label, file.bytes()));
    }
    List<Block> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(text(file));
    while (matcher.find()) {
      try {
        blocks.add(new Block(matcher.group(1), Base64.getMimeDecoder().decode(matcher.group(2))));
      } catch (IllegalArgumentException e) {
        throw new IOException(
            file + ": the content after BEGIN " + matcher.group(1) + " is not valid Base64");
      }
    }
    return blocks;
  }
}
