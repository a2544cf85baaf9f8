package io.relais.features.acme;

import io.relais.broker.control.SecretFields;
import io.relais.node.config.AcmeConfiguration.KeyType;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Generates key pairs, and encodes keys and certificates as strings.
final class Keys {
  private static final int RSA_BITS = 2048;
  private static final int EC_BITS = 256;
  private static final Duration PLACEHOLDER_LIFE = Duration.ofDays(365);

  private Keys() {}

  /// The key pair of an account or an order.
  record Stored(String privateKey, String publicKey) {
    static Stored generate(KeyType type) throws GeneralSecurityException {
      KeyPair pair = Keys.generate(type);
      Base64.Encoder text = Base64.getEncoder();
      return new Stored(
          text.encodeToString(pair.getPrivate().getEncoded()),
          text.encodeToString(pair.getPublic().getEncoded()));
    }

    Stored replace(SecretFields.Replacement replacement) {
      return new Stored(replacement.of(null, privateKey), publicKey);
    }

    boolean isMissing() {
      return SecretFields.isMissing(privateKey);
    }

    KeyPair pair(KeyType type) throws GeneralSecurityException {
      KeyFactory keys = KeyFactory.getInstance(type.name());
      return new KeyPair(
          keys.generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(publicKey))),
          keys.generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(privateKey))));
    }

    @Override
    public String toString() {
      return "Stored[" + publicKey + "]";
    }
  }

  static KeyPair generate(KeyType type) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(type.name());
    generator.initialize(type == KeyType.RSA ? RSA_BITS : EC_BITS);
    return generator.generateKeyPair();
  }

  /// Encodes the certificates, followed by the private key, as PEM.
  static String pem(List<?> chain, PrivateKey key) throws IOException {
    var text = new StringWriter();
    try (var out = new JcaPEMWriter(text)) {
      for (Object certificate : chain) {
        out.writeObject(certificate);
      }
      out.writeObject(new JcaPKCS8Generator(key, null));
    }
    return text.toString();
  }

  /// Creates a self-signed certificate, so that listeners can open before the real one has been
  /// issued.
  static String placeholder(Instant now) throws IOException {
    try {
      KeyPair pair = generate(KeyType.EC);
      var name = new X500Name("CN=Relais waits for its certificate");

      var certificate =
          new JcaX509v3CertificateBuilder(
                  name,
                  BigInteger.valueOf(now.toEpochMilli()),
                  Date.from(now),
                  Date.from(now.plus(PLACEHOLDER_LIFE)),
                  name,
                  pair.getPublic())
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()));
      return pem(List.of(certificate), pair.getPrivate());
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("acme: this JVM cannot generate a certificate: " + e.getMessage(), e);
    }
  }
}
