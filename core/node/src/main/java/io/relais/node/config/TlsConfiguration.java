package io.relais.node.config;

import io.relais.broker.settings.ClientCertificate;
import io.relais.formats.tls.CipherSuites;
import io.relais.runtime.settings.NewKey;
import io.relais.runtime.settings.Spelling;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The TLS settings of one listener. The files are reloaded when they change.
public record TlsConfiguration(
    @Key(
            value =
                "Server certificate and intermediate certificates, as PEM, DER or PKCS#12. Required"
                    + " unless `acme` is set.",
            mustExist = true)
        @Nullable Path certificate,
    @Key(
            value = "Private key of the certificate. Default: read from the `certificate` file.",
            mustExist = true)
        @Nullable Path key,
    @Key(
            value = "File whose first line is the password of the key or the PKCS#12 file.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path keyPasswordFile,
    @Key(
            value =
                "File with the CA certificates for verifying client certificates. Relais also looks for"
                    + " its own intermediate certificates in this file.",
            mustExist = true)
        @Nullable Path ca,
    @Key("Directory with CA certificates in addition to `ca`, prepared with `openssl rehash`.")
        @NewKey(3)
        @Nullable Path caDirectory,
    @Key(value = "Whether clients need a certificate.", defaultValue = "none")
        ClientCertificate clientCertificate,
    @Key(value = "TLS versions: 1.2, 1.3.", defaultValue = "1.2, 1.3") List<String> versions,
    @Key(
            value =
                "Cipher suites, by their OpenSSL or IANA names. If no suite is listed for a TLS version,"
                    + " that version offers all suites with forward secrecy.",
            defaultValue = "")
        @NewKey(3)
        List<String> ciphers,
    @Key(
            value =
                "Which part of the client certificate becomes the user name: none, the common name, the"
                    + " first subject alternative name of a given type (DNS name, URI or email address), or"
                    + " the whole subject. If there are several common names, `cn` uses the last and"
                    + " `first-cn` the first.",
            defaultValue = "none")
        UsernameFrom usernameFrom,
    @Key(
            value =
                "Certificate revocation lists (CRLs), as PEM or DER files. If set, each CA of a client"
                    + " certificate needs a current CRL that does not list the certificate.",
            defaultValue = "")
        List<Path> crl,
    @Key(value = "Uses the certificate from the `acme` section.", defaultValue = "false") @NewKey(3)
        boolean acme,
    @Key(
            value =
                "Uses the TLS configuration that an embedding application passes to the"
                    + " [builder's](embedding.md#tls) `tls` method. The builder sets this value.",
            defaultValue = "false",
            setBy = SetBy.FILE)
        boolean fromProgram) {

  private static final Set<String> VERSIONS = Set.of("1.2", "1.3");

  public TlsConfiguration {
    versions = List.copyOf(versions);
    crl = List.copyOf(crl);
    ciphers = List.copyOf(ciphers);
    Violations violations = new Violations();
    violations.require(
        !fromProgram
            || (!acme
                && crl.isEmpty()
                && Stream.of(certificate, key, ca, caDirectory).allMatch(Objects::isNull)),
        "from-program",
        "is true, so leave out certificate, key, ca, crl and acme. The SSLContext or KeyStore determines"
            + " which certificates are trusted");
    violations.require(
        acme || fromProgram || certificate != null, "certificate", "is missing", "acme");
    violations.require(
        !acme || certificate == null && key == null && keyPasswordFile == null,
        "acme",
        "is true, so leave out certificate, key and key-password-file");
    List<String> known = CipherSuites.known(ciphers);
    for (String name : ciphers) {
      violations.require(
          known.contains(name),
          "ciphers",
          "contains '%s'; name suites with forward secrecy that this JDK allows, as a list like [ECDHE-ECDSA-AES128-GCM-SHA256, ECDHE-RSA-AES128-GCM-SHA256]"
              .formatted(name));
    }
    violations.require(
        !versions.isEmpty()
            && VERSIONS.containsAll(versions)
            && new HashSet<>(versions).size() == versions.size(),
        "versions",
        "is %s; use 1.2 or 1.3, each once".formatted(versions));
    violations.require(
        clientCertificate == ClientCertificate.NONE
            || ca != null
            || caDirectory != null
            || fromProgram,
        "client-certificate",
        "is %s, which needs ca, the certificate authority that client certificates are verified against"
            .formatted(Spelling.kebab(clientCertificate)),
        "ca");
    violations.require(
        usernameFrom == UsernameFrom.NONE || clientCertificate != ClientCertificate.NONE,
        "username-from",
        "is %s, which needs client-certificate optional or required; it is %s"
            .formatted(Spelling.kebab(usernameFrom), Spelling.kebab(clientCertificate)),
        "client-certificate");
    violations.require(
        crl.isEmpty() || clientCertificate != ClientCertificate.NONE,
        "crl",
        "applies to client certificates, so client-certificate must be optional or required; it is "
            + Spelling.kebab(clientCertificate),
        "client-certificate");
    for (Path file : crl) {
      violations.require(
          Files.isReadable(file),
          "crl",
          "is %s, which %s"
              .formatted(
                  file.toAbsolutePath().normalize(),
                  Files.exists(file) ? "is not readable by this user" : "does not exist"));
    }
    violations.throwIfAny();
  }

  /// Returns the certificate file: `certificate` if it is set, otherwise the ACME file that the
  /// node writes to the data directory.
  public Path certificateIn(Path data) {
    return certificate == null ? AcmeConfiguration.fileIn(data) : certificate;
  }
}
