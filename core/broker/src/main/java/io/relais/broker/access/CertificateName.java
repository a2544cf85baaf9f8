package io.relais.broker.access;

import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// The part of a client certificate that becomes the user name.
public enum CertificateName {
  NONE,
  /// The common name of the subject.
  COMMON_NAME,
  /// The first alternative name that is a DNS name.
  DNS,
  /// The first alternative name that is a URI.
  URI,
  /// The first alternative name that is an email address.
  EMAIL,
  /// The whole subject, like `CN=pump,O=Plant`.
  SUBJECT,
  /// The first common name in the order in which OpenSSL lists the subject. If the subject has
  /// several common names, this is the least specific one.
  FIRST_COMMON_NAME;

  /// The type codes of alternative names in a certificate (GeneralName in RFC 5280).
  private static final int RFC822_NAME = 1;

  private static final int DNS_NAME = 2;
  private static final int UNIFORM_RESOURCE_IDENTIFIER = 6;

  /// @param certificate a certificate that TLS has verified, or null if the client has none
  /// @return the name, or null if the certificate does not contain this kind of name
  public @Nullable String of(@Nullable X509Certificate certificate) {
    if (certificate == null) {
      return null;
    }
    return switch (this) {
      case NONE -> null;
      case COMMON_NAME -> first(subject(certificate, "CN"));
      case DNS -> alternative(certificate, DNS_NAME);
      case URI -> alternative(certificate, UNIFORM_RESOURCE_IDENTIFIER);
      case EMAIL -> alternative(certificate, RFC822_NAME);
      case FIRST_COMMON_NAME -> first(subject(certificate, "CN").reversed());
      case SUBJECT -> subject(certificate);
    };
  }

  /// Returns the subject in the RFC 2253 format that OpenSSL uses, for example with `\C3\BC` for
  /// `ü`.
  private static @Nullable String subject(X509Certificate certificate) {
    String name =
        certificate
            .getSubjectX500Principal()
            .getName(
                X500Principal.RFC2253,
                Map.of("1.2.840.113549.1.9.1", "emailAddress", "2.5.4.5", "serialNumber"));
    var escaped = new StringBuilder();
    for (byte octet : name.getBytes(StandardCharsets.UTF_8)) {
      escaped.append(octet < 0 ? "\\%02X".formatted(octet) : String.valueOf((char) octet));
    }
    return name.isEmpty() ? null : escaped.toString();
  }

  private static @Nullable String first(List<String> names) {
    return names.isEmpty() ? null : names.getFirst();
  }

  /// Returns the values of the subject's attributes of this type, most specific first.
  static List<String> subject(X509Certificate certificate, String kind) {
    List<Rdn> parts;
    try {
      parts = new LdapName(certificate.getSubjectX500Principal().getName()).getRdns();
    } catch (InvalidNameException e) {
      throw new IllegalStateException("a checked certificate has a subject that is no name", e);
    }
    List<String> found = new ArrayList<>();
    for (Rdn part : parts.reversed()) {
      if (part.getType().equalsIgnoreCase(kind) && part.getValue() instanceof String text) {
        found.add(text);
      }
    }
    return found;
  }

  private static @Nullable String alternative(X509Certificate certificate, int kind) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) { // a malformed extension cannot be trusted
      return null;
    }
    if (names == null) {
      return null;
    }
    for (List<?> name : names) {
      if (name.get(0).equals(kind) && name.get(1) instanceof String text && !text.isEmpty()) {
        return text;
      }
    }
    return null;
  }
}
