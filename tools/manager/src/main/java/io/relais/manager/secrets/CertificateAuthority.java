package io.relais.manager.secrets;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// A certificate authority that uses P-256 elliptic curve keys or 2048-bit RSA keys. Issued
/// certificates are backdated by an hour to allow for slow clocks, and expire with the CA
/// certificate.
///
/// Owner: the thread that created it.
public final class CertificateAuthority {
  /// A cluster stops working when its CA expires, so the CA must outlast the cluster's machines.
  public static final Duration CLUSTER_LIFETIME = Duration.ofDays(30 * 365);

  private final KeyPair keys;
  private final X509Certificate certificate;

  /// A certificate and its private key, both as PEM.
  public record Issued(String certificatePem, String keyPem) {}

  private CertificateAuthority(KeyPair keys, X509Certificate certificate) {
    this.keys = keys;
    this.certificate = certificate;
  }

  public static CertificateAuthority create(String commonName, Duration lifetime) {
    return create(commonName, lifetime, "EC");
  }

  /// @param algorithm the key algorithm of the CA and of the certificates that it issues: `EC` or
  ///   `RSA`
  public static CertificateAuthority create(
      String commonName, Duration lifetime, String algorithm) {
    return checked(
        () -> {
          KeyPair keys = newKeys(algorithm);
          X509v3CertificateBuilder builder =
              builder(name(commonName), name(commonName), keys, Instant.now().plus(lifetime));
          JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
          builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
          builder.addExtension(
              Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
          builder.addExtension(
              Extension.subjectKeyIdentifier,
              false,
              identifiers.createSubjectKeyIdentifier(keys.getPublic()));
          return new CertificateAuthority(keys, sign(builder, keys.getPrivate()));
        });
  }

  /// Restores a CA from its stored certificate and key.
  public static CertificateAuthority of(Issued stored) throws GeneralSecurityException {
    var certificate =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(
                    new ByteArrayInputStream(
                        stored.certificatePem.getBytes(StandardCharsets.US_ASCII)));
    byte[] key = Base64.getMimeDecoder().decode(stored.keyPem.replaceAll("-----[A-Z ]+-----", ""));
    var ca =
        new CertificateAuthority(
            new KeyPair(
                certificate.getPublicKey(),
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key))),
            certificate);
    if (!ca.keyMatchesCertificate()) {
      throw new GeneralSecurityException("the private key does not match the certificate");
    }
    return ca;
  }

  /// Returns the CA's own certificate and private key, for storage.
  public Issued export() {
    return new Issued(certificatePem(), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
  }

  public String certificatePem() {
    return checked(() -> pem("CERTIFICATE", certificate.getEncoded()));
  }

  /// Issues a server certificate for these host names and addresses. The first one is also the
  /// common name.
  public Issued issueServer(List<String> hosts) {
    GeneralName[] names =
        hosts.stream().map(CertificateAuthority::alternativeName).toArray(GeneralName[]::new);
    return issue(
        hosts.getFirst(), new GeneralNames(names), expiry(), KeyPurposeId.id_kp_serverAuth);
  }

  public Issued issueClient(String commonName) {
    return issue(commonName, null, expiry(), KeyPurposeId.id_kp_clientAuth);
  }

  /// Issues a certificate for a cluster node, which acts as both a server and a client.
  public Issued issueNode(String name) {
    return issueNode(name, expiry());
  }

  /// @param end the expiry time, which is capped at the expiry of the CA
  public Issued issueNode(String name, Instant end) {
    return issue(
        name,
        null,
        end.isBefore(expiry()) ? end : expiry(),
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  public Instant expiry() {
    return certificate.getNotAfter().toInstant();
  }

  /// Whether the CA's private key matches its certificate.
  private boolean keyMatchesCertificate() throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    byte[] signed = signature.sign();
    signature.initVerify(keys.getPublic());
    return signature.verify(signed);
  }

  private Issued issue(
      String commonName,
      @Nullable GeneralNames alternatives,
      Instant end,
      KeyPurposeId... purposes) {
    return checked(
        () -> {
          KeyPair subjectKeys = newKeys(keys.getPublic().getAlgorithm());
          X509v3CertificateBuilder builder =
              builder(
                  X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()),
                  name(commonName),
                  subjectKeys,
                  end);
          JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
          builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
          builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
          builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
          builder.addExtension(
              Extension.subjectKeyIdentifier,
              false,
              identifiers.createSubjectKeyIdentifier(subjectKeys.getPublic()));
          builder.addExtension(
              Extension.authorityKeyIdentifier,
              false,
              identifiers.createAuthorityKeyIdentifier(keys.getPublic()));
          if (alternatives != null) {
            builder.addExtension(Extension.subjectAlternativeName, false, alternatives);
          }
          return new Issued(
              pem("CERTIFICATE", sign(builder, keys.getPrivate()).getEncoded()),
              pem("PRIVATE KEY", subjectKeys.getPrivate().getEncoded()));
        });
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, KeyPair keys, Instant end) {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
        issuer,
        new BigInteger(127, new SecureRandom()).add(BigInteger.ONE),
        Date.from(now.minus(Duration.ofHours(1))),
        Date.from(end),
        subject,
        keys.getPublic());
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey signingKey)
      throws OperatorCreationException, GeneralSecurityException {
    return new JcaX509CertificateConverter()
        .getCertificate(
            builder.build(
                new JcaContentSignerBuilder(
                        signingKey instanceof RSAKey ? "SHA256withRSA" : "SHA256withECDSA")
                    .build(signingKey)));
  }

  private static KeyPair newKeys(String algorithm) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(
        algorithm.equals("RSA")
            ? new RSAKeyGenParameterSpec(2048, RSAKeyGenParameterSpec.F4)
            : new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static GeneralName alternativeName(String host) {
    try {
      InetAddress.ofLiteral(host);
      return new GeneralName(GeneralName.iPAddress, host);
    } catch (IllegalArgumentException notAnAddress) {
      return new GeneralName(GeneralName.dNSName, host);
    }
  }

  private static X500Name name(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
  }

  private static String pem(String label, byte[] der) {
    String body =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(der);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, body, label);
  }

  private interface Making<T> {
    T make() throws GeneralSecurityException, OperatorCreationException, IOException;
  }

  /// Runs `making`, and turns checked exceptions into unchecked ones. Every JDK supports P-256 and
  /// RSA, so a failure means a broken installation, which callers cannot handle.
  private static <T> T checked(Making<T> making) {
    try {
      return making.make();
    } catch (GeneralSecurityException | OperatorCreationException | IOException broken) {
      throw new IllegalStateException(
          "this JDK cannot create certificates: " + broken.getMessage(), broken);
    }
  }
}
