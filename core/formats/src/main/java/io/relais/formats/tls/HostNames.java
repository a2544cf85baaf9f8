package io.relais.formats.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/// Handles host names that OpenSSL accepts in TLS but the JDK rejects, such as Docker's
/// `mqtt_broker`.
public final class HostNames {
  private static final Integer DNS_NAME = 2; // a GeneralName type in RFC 5280

  private HostNames() {}

  /// Whether the JDK refuses to match this host name against a certificate.
  public static boolean isUnusual(String host) {
    return host.indexOf('_') >= 0;
  }

  /// Whether `host` exactly matches one of the certificate's DNS names or, if the certificate has
  /// no DNS names, its common name.
  public static boolean isFor(X509Certificate certificate, String host) {
    String bare = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    try {
      List<String> names =
          Stream.ofNullable(certificate.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(entry -> DNS_NAME.equals(entry.get(0)))
              .map(entry -> Objects.toString(entry.get(1)))
              .toList();
      if (names.isEmpty()) {
        names =
            new LdapName(certificate.getSubjectX500Principal().getName())
                .getRdns().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                    .map(part -> part.getValue().toString())
                    .toList();
      }
      return names.stream().anyMatch(bare::equalsIgnoreCase);
    } catch (CertificateParsingException | InvalidNameException e) {
      return false; // do not trust a certificate that cannot be parsed
    }
  }
}
