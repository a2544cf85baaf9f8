package io.relais.features.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/// A stored certificate.
///
/// @param pem the certificate chain and the private key
record Issued(String pem, Instant validFrom, Instant expiresAt) {
  Duration life() {
    return Duration.between(validFrom, expiresAt);
  }

  /// The default renewal time, when a third of the certificate's lifetime remains.
  Instant renewAt() {
    return expiresAt.minus(life().dividedBy(3));
  }

  X509Certificate parse() throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8)));
  }

  String fingerprint() {
    return AcmeDocuments.idOf(pem);
  }

  @Override
  public String toString() {
    return "Issued[" + expiresAt + "]"; // keeps the private key out of logs
  }
}
