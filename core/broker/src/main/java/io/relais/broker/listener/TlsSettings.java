package io.relais.broker.listener;

import io.relais.broker.access.CertificateName;
import io.relais.broker.settings.ClientCertificate;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The TLS configuration of a listener. The files are read when the listener opens, and again when
/// they change.
///
/// @param certificate the server's certificate and the certificates of its CAs, see [Identity#of]
/// @param key the server's private key
/// @param ca the CAs for client certificates, and the server's intermediate certificates
/// @param clientCertificate whether clients need a certificate
/// @param versions `TLSv1.2`, `TLSv1.3`, or empty for both
/// @param usernameFrom the part of the client certificate that becomes the user name
/// @param crl PEM or DER files with certificate revocation lists. If empty, revocation is not
///   checked
/// @param caDirectory a directory with certificates that are used in addition to `ca`. Only files
///   named by `openssl rehash` are read
/// @param keyPasswordFile the file with the private key's password, or null if the key has none
/// @param ciphers the names of the cipher suites to enable. A TLS version for which none is named
///   keeps all of its suites
/// @param context a context from the embedding program, which replaces all the files, or null
public record TlsSettings(
    Path certificate,
    Path key,
    @Nullable Path ca,
    ClientCertificate clientCertificate,
    List<String> versions,
    CertificateName usernameFrom,
    List<Path> crl,
    @Nullable Path caDirectory,
    @Nullable Path keyPasswordFile,
    List<String> ciphers,
    @Nullable SSLContext context) {

  private static final List<String> KNOWN = List.of("TLSv1.2", "TLSv1.3");

  public TlsSettings(
      Path certificate,
      Path key,
      @Nullable Path ca,
      ClientCertificate clientCertificate,
      List<String> versions,
      CertificateName usernameFrom,
      List<Path> crl,
      @Nullable Path caDirectory,
      @Nullable Path keyPasswordFile,
      List<String> ciphers) {
    this(
        certificate,
        key,
        ca,
        clientCertificate,
        versions,
        usernameFrom,
        crl,
        caDirectory,
        keyPasswordFile,
        ciphers,
        null);
  }

  public TlsSettings {
    versions = versions.isEmpty() ? KNOWN : List.copyOf(versions);
    for (String version : versions) {
      if (!KNOWN.contains(version)) {
        throw new IllegalArgumentException(
            "TLS version '" + version + "' is not one of " + String.join(", ", KNOWN));
      }
    }
    if (clientCertificate != ClientCertificate.NONE
        && ca == null
        && caDirectory == null
        && context == null) {
      throw new IllegalArgumentException(
          "client certificates are requested, but there is no ca file to check them against");
    }
    if (usernameFrom != CertificateName.NONE && clientCertificate == ClientCertificate.NONE) {
      throw new IllegalArgumentException(
          "the user name cannot come from a certificate when no client certificate is requested");
    }
    crl = List.copyOf(crl);
    ciphers = List.copyOf(ciphers);
    if (!crl.isEmpty() && clientCertificate == ClientCertificate.NONE) {
      throw new IllegalArgumentException(
          "revoked certificates are listed, but no client certificate is requested");
    }
  }

  /// Creates settings with the default cipher suites, and without a CA directory or a key password.
  public TlsSettings(
      Path certificate,
      Path key,
      @Nullable Path ca,
      ClientCertificate clientCertificate,
      List<String> versions,
      CertificateName usernameFrom,
      List<Path> crl) {
    this(
        certificate,
        key,
        ca,
        clientCertificate,
        versions,
        usernameFrom,
        crl,
        null,
        null,
        List.of());
  }
}
