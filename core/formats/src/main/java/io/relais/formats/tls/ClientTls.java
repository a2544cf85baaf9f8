package io.relais.formats.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS settings for a connection that Relais opens to another server.
///
/// @param ca the file with the CA certificates to trust, or null to trust the JDK's CAs
/// @param certificate the client certificate that Relais presents, whose private key is in `key`,
///   or null for no client certificate
public record ClientTls(@Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {
  /// Creates a context from the files. The caller must enable host name verification.
  public SSLContext context() throws IOException {
    return context(trust());
  }

  public SSLContext context(Trust trust) throws IOException {
    KeyManager[] keys =
        certificate == null || key == null
            ? null
            : Identity.of(TlsFile.read(certificate), TlsFile.read(key), null)
                .keyManagers("own")
                .getKeyManagers();
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot use the files of %s: %s".formatted(this, e.getMessage()), e);
    }
  }

  public Trust trust() throws IOException {
    return Trust.of(ca == null ? null : Pem.certificates(TlsFile.read(ca)));
  }
}
