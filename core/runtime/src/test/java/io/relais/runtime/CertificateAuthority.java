package io.relais.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.DAYS;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// A certificate authority for tests. It needs only the JDK, so it encodes the structures of RFC
/// 5280 itself.
public final class CertificateAuthority {
  public record Issued(KeyPair pair, X509Certificate certificate) {
    public void write(Path certificateFile, Path keyFile) throws IOException {
      Files.writeString(certificateFile, pem(certificate));
      Files.writeString(keyFile, pem(pair.getPrivate()));
    }
  }

  private static final byte[] ECDSA_WITH_SHA256 = hex("300a06082a8648ce3d040302");
  private static final byte[] CERTIFICATE_VERSION_3 = hex("a003020102");
  private static final byte[] CRL_VERSION_2 = hex("020101");
  private static final byte[] BASIC_CONSTRAINTS_CA = hex("300f0603551d130101ff040530030101ff");
  private static final byte[] BASIC_CONSTRAINTS_LEAF = hex("300c0603551d130101ff04023000");
  private static final byte[] REASON_KEY_COMPROMISE = hex("300a0603551d1504030a0101");
  private static final byte[] SUBJECT_ALT_NAME = hex("0603551d11");

  private final KeyPair pair = keyPair("EC");
  private final X500Principal name;
  private final X509Certificate certificate;

  public CertificateAuthority(String commonName) {
    name = new X500Principal("CN=" + commonName);
    certificate = certify(name, pair.getPublic(), inDays(-20), inDays(10), BASIC_CONSTRAINTS_CA);
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public void write(Path file) throws IOException {
    Files.writeString(file, pem(certificate));
  }

  /// Issues a certificate for `localhost` and 127.0.0.1.
  ///
  /// @param algorithm `RSA`, `EC` or `Ed25519`
  public Issued issue(String commonName, String algorithm) {
    return issue(commonName, algorithm, inDays(5));
  }

  public Issued issue(String commonName, String algorithm, Instant notAfter) {
    var subject = new X500Principal("CN=" + commonName);
    return issue(
        subject, keyPair(algorithm), inDays(-20), notAfter, "IP:127.0.0.1", "DNS:localhost");
  }

  /// Issues a certificate for a new EC key.
  ///
  /// @param altNames the subject alternative names in OpenSSL's notation, with the prefix `DNS:`,
  ///   `IP:`, `URI:` or `email:`
  public Issued issue(X500Principal subject, String... altNames) {
    return issue(subject, keyPair("EC"), inDays(-20), inDays(5), altNames);
  }

  public Issued issue(
      X500Principal subject,
      KeyPair keys,
      Instant notBefore,
      Instant notAfter,
      String... altNames) {
    byte[] names = sequenceOf(Stream.of(altNames).map(CertificateAuthority::generalName));
    byte[] extension = names.length == 0 ? names : sequence(SUBJECT_ALT_NAME, der(0x04, names));
    return new Issued(
        keys,
        certify(subject, keys.getPublic(), notBefore, notAfter, BASIC_CONSTRAINTS_LEAF, extension));
  }

  private X509Certificate certify(
      X500Principal subject,
      PublicKey key,
      Instant notBefore,
      Instant notAfter,
      byte[]... extensions) {
    var signed =
        sign(
            CERTIFICATE_VERSION_3,
            integer(new BigInteger(64, new SecureRandom())),
            ECDSA_WITH_SHA256,
            name.getEncoded(),
            sequence(time(notBefore), time(notAfter)),
            subject.getEncoded(),
            key.getEncoded(),
            der(0xA3, sequence(extensions)));
    return (X509Certificate)
        unchecked(() -> CertificateFactory.getInstance("X.509").generateCertificate(signed));
  }

  /// Returns a certificate revocation list that revokes the given certificates.
  public X509CRL revoked(Instant nextUpdate, Issued... revoked) {
    Stream<byte[]> entries =
        Stream.of(revoked)
            .map(issued -> integer(issued.certificate.getSerialNumber()))
            .map(serial -> sequence(serial, time(Instant.now()), sequence(REASON_KEY_COMPROMISE)));
    var signed =
        sign(
            CRL_VERSION_2,
            ECDSA_WITH_SHA256,
            name.getEncoded(),
            time(inDays(-2)),
            time(nextUpdate),
            sequenceOf(entries));
    return (X509CRL) unchecked(() -> CertificateFactory.getInstance("X.509").generateCRL(signed));
  }

  private ByteArrayInputStream sign(byte[]... fields) {
    return unchecked(
        () -> {
          byte[] content = sequence(fields);
          Signature signer = Signature.getInstance("SHA256withECDSA");
          signer.initSign(pair.getPrivate());
          signer.update(content);
          byte[] bitString = der(0x03, new byte[1], signer.sign());
          return new ByteArrayInputStream(sequence(content, ECDSA_WITH_SHA256, bitString));
        });
  }

  /// Returns a TLS context for a client or server that trusts this CA. The context presents
  /// `identity` unless that is null.
  public SSLContext sslContext(@Nullable Issued identity) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry("ca", certificate);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      if (identity != null) {
        X509Certificate[] chain = {identity.certificate, certificate};
        store.setKeyEntry("identity", identity.pair.getPrivate(), new char[0], chain);
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
      keys.init(store, new char[0]);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a TLS context", e);
    }
  }

  /// @param algorithm `RSA`, `EC` or `Ed25519`
  public static KeyPair keyPair(String algorithm) {
    KeyPairGenerator generator = unchecked(() -> KeyPairGenerator.getInstance(algorithm));
    if (!algorithm.equals("Ed25519")) {
      generator.initialize(algorithm.equals("RSA") ? 2048 : 256);
    }
    return generator.generateKeyPair();
  }

  public static String pem(X509Certificate certificate) {
    return pem("CERTIFICATE", unchecked(certificate::getEncoded));
  }

  public static String pem(X509CRL list) {
    return pem("X509 CRL", unchecked(list::getEncoded));
  }

  /// Returns the private key as PEM, in PKCS#8 format.
  public static String pem(PrivateKey key) {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  private static String pem(String label, byte[] content) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, base64, label);
  }

  private static Instant inDays(int days) {
    return Instant.now().plus(days, DAYS);
  }

  private static <T> T unchecked(Callable<T> action) {
    try {
      return action.call();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  // ---- DER encoding

  private static byte[] generalName(String altName) {
    String[] parts = altName.split(":", 2);
    return switch (parts[0]) {
      case "email" -> der(0x81, parts[1].getBytes(US_ASCII));
      case "DNS" -> der(0x82, parts[1].getBytes(US_ASCII));
      case "URI" -> der(0x86, parts[1].getBytes(US_ASCII));
      case "IP" -> der(0x87, InetAddress.ofLiteral(parts[1]).getAddress());
      default -> throw new IllegalArgumentException("unknown type of name: " + altName);
    };
  }

  /// Encodes an instant as UTCTime before 2050, and as GeneralizedTime from then on.
  private static byte[] time(Instant instant) {
    boolean isShort = instant.atZone(UTC).getYear() < 2050;
    var format = DateTimeFormatter.ofPattern((isShort ? "uu" : "uuuu") + "MMddHHmmss'Z'");
    return der(isShort ? 0x17 : 0x18, format.format(instant.atZone(UTC)).getBytes(US_ASCII));
  }

  private static byte[] integer(BigInteger value) {
    return der(0x02, value.toByteArray());
  }

  /// Returns no bytes if there are no elements, because X.509 omits empty lists.
  private static byte[] sequenceOf(Stream<byte[]> elements) {
    byte[][] array = elements.toArray(byte[][]::new);
    return array.length == 0 ? new byte[0] : sequence(array);
  }

  private static byte[] sequence(byte[]... elements) {
    return der(0x30, elements);
  }

  /// The content must be shorter than 64 KiB.
  private static byte[] der(int tag, byte[]... content) {
    int length = Stream.of(content).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xFF) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7F) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(content).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
