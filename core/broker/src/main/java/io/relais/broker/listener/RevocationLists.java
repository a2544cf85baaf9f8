package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CRLReason;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;

/// Certificate revocation lists (CRLs, RFC 5280 section 5) from PEM or DER files. A certificate is
/// trusted only if each CA in its chain has a valid CRL that does not contain it.
///
/// Owner: immutable.
final class RevocationLists {
  private static final byte DER_SEQUENCE = 0x30;

  /// A CRL together with its file, for error messages.
  private record Listed(Path file, X509CRL list) {}

  private final List<Listed> all;

  private RevocationLists(List<Listed> all) {
    this.all = List.copyOf(all);
  }

  /// @throws IOException with a message that names the file and the problem
  static RevocationLists of(List<TlsFile> files) throws IOException {
    List<Listed> all = new ArrayList<>();
    for (TlsFile file : files) {
      for (X509CRL list : read(file)) {
        all.add(new Listed(file.path(), list));
      }
    }
    return new RevocationLists(all);
  }

  /// Returns an instance without any CRLs. It trusts no certificate, because each CA needs a valid
  /// CRL.
  static RevocationLists none() {
    return new RevocationLists(List.of());
  }

  private static List<X509CRL> read(TlsFile file) throws IOException {
    byte[] content = file.bytes();
    if (content.length > 0 && content[0] != DER_SEQUENCE) {
      content = Pem.text(file).getBytes(UTF_8);
    }
    List<X509CRL> lists = new ArrayList<>();
    try {
      for (CRL list :
          CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(content))) {
        lists.add((X509CRL) list);
      }
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new IOException(
          file + ": is not a certificate revocation list in PEM or DER format", e);
    }
    if (lists.isEmpty()) {
      throw new IOException(
          file + ": contains no certificate revocation list (expected -----BEGIN X509 CRL-----)");
    }
    return lists;
  }

  /// Returns one sentence for each CRL that has expired at the given time.
  List<String> problems(Instant now) {
    return all.stream()
        .filter(entry -> hasExpired(entry.list, now))
        .map(
            entry ->
                "%s: the revocation list from %s expired at %s"
                    .formatted(
                        entry.file,
                        entry.list.getIssuerX500Principal(),
                        entry.list.getNextUpdate().toInstant()))
        .toList();
  }

  private static boolean hasExpired(X509CRL list, Instant now) {
    Date next = list.getNextUpdate();
    return next != null && !now.isBefore(next.toInstant());
  }

  private List<X509CRL> validAt(Instant now) {
    return all.stream().map(Listed::list).filter(list -> !hasExpired(list, now)).toList();
  }

  /// Whether a CRL that is valid at the given time contains the certificate.
  ///
  /// @param issuers the certificates among which to look for the CA that signed the CRL
  boolean revokes(X509Certificate certificate, List<X509Certificate> issuers, Instant now) {
    for (Listed listed : all) {
      X509CRLEntry entry = listed.list.getRevokedCertificate(certificate);
      if (entry != null
          && entry.getRevocationReason() != CRLReason.REMOVE_FROM_CRL
          && !hasExpired(listed.list, now)
          && issuers.stream()
              .filter(
                  ca -> ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
              .anyMatch(ca -> isSignedBy(listed.list, ca))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isSignedBy(X509CRL list, X509Certificate ca) {
    try {
      list.verify(ca.getPublicKey()); // the JDK remembers the last key that passed
      return true;
    } catch (GeneralSecurityException e) {
      return false; // the list is damaged, or another CA has the same name
    }
  }

  /// Returns trust managers that trust certificates from these CAs, unless a CRL contains them. A
  /// CRL that has expired at the given time is left out, so its CA's certificates are not trusted
  /// unless the CA has another valid CRL.
  TrustManagerFactory trust(List<X509Certificate> authorities, Instant now) throws IOException {
    Set<TrustAnchor> anchors = new HashSet<>();
    authorities.forEach(ca -> anchors.add(new TrustAnchor(ca, null)));
    try {
      var parameters = new PKIXBuilderParameters(anchors, new X509CertSelector());
      parameters.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(validAt(now))));
      var checker =
          (PKIXRevocationChecker) CertPathBuilder.getInstance("PKIX").getRevocationChecker();
      checker.setOptions(
          EnumSet.of(
              PKIXRevocationChecker.Option.PREFER_CRLS, PKIXRevocationChecker.Option.NO_FALLBACK));
      parameters.addCertPathChecker(checker);
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(new CertPathTrustManagerParameters(parameters));
      return factory;
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificate revocation lists cannot be used", e);
    }
  }
}
