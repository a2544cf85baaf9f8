package io.relais.manager.secrets;

import io.relais.formats.Sha256;
import io.relais.formats.tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/// Inspects certificates that are given as PEM.
public final class Certificates {
  private Certificates() {}

  /// Returns each certificate in the text as PEM.
  public static List<String> split(String text) {
    return Pem.BLOCK
        .matcher(text.replace("\r", ""))
        .results()
        .filter(block -> block.group(1).equals("CERTIFICATE"))
        .map(block -> block.group() + "\n")
        .toList();
  }

  public static X509Certificate parse(String pem) throws IOException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(
                  new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    } catch (GeneralSecurityException e) {
      throw new IOException("a certificate of the group is damaged: " + e.getMessage(), e);
    }
  }

  /// Returns the SHA-256 fingerprint, as `openssl x509 -fingerprint` prints it.
  public static String fingerprint(String pem) throws IOException {
    try {
      byte[] hash = Sha256.of(parse(pem).getEncoded());
      return HexFormat.ofDelimiter(":").withUpperCase().formatHex(hash);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("A parsed certificate has an encoding", e);
    }
  }

  public static String commonName(String pem) throws IOException {
    X500Name subject = X500Name.getInstance(parse(pem).getSubjectX500Principal().getEncoded());
    return subject.getRDNs(BCStyle.CN)[0].getFirst().getValue().toString();
  }

  /// Whether a certificate has a host among its subject alternative names.
  static boolean names(String pem, String host) throws IOException {
    try {
      Collection<List<?>> names = parse(pem).getSubjectAlternativeNames();
      return names != null && names.stream().anyMatch(name -> host.equals(name.get(1)));
    } catch (GeneralSecurityException e) {
      throw new IOException("a certificate of the group is damaged: " + e.getMessage(), e);
    }
  }

  static boolean isIssuedBy(String pem, String caPem) throws IOException {
    try {
      parse(pem).verify(parse(caPem).getPublicKey());
      return true;
    } catch (GeneralSecurityException otherIssuer) {
      return false;
    }
  }
}
