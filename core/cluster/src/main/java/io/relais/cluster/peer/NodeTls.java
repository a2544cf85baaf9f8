package io.relais.cluster.peer;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/// The certificate of a node, and the certificate authority (CA) of its cluster. Nodes communicate
/// over TLS 1.3, and both sides present a certificate. Every certificate that the CA issues belongs
/// to a node, so the name in the certificate is not checked.
///
/// @param keys provides the node's certificate, which can change at any time
/// @param trust provides the CA, which can also change at any time
public record NodeTls(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
  private static final String[] VERSIONS = {"TLSv1.3"};
  private static final Comparator<X509Certificate> BY_EXPIRY =
      Comparator.comparing(certificate -> certificate.getNotAfter().toInstant());

  /// Returns the certificate that expires first, among this node's certificate chain and its CA.
  public X509Certificate firstToExpire() {
    List<X509Certificate> chain = new ArrayList<>(List.of(keys.getCertificateChain("")));
    X500Principal issuer = chain.getLast().getIssuerX500Principal();
    // During a CA rotation, two CA certificates can have the same name, so use the one that expires
    // last.
    Stream.of(trust.getAcceptedIssuers())
        .filter(issuerCertificate -> issuerCertificate.getSubjectX500Principal().equals(issuer))
        .max(BY_EXPIRY)
        .ifPresent(chain::add);
    return Collections.min(chain, BY_EXPIRY);
  }

  /// Wraps an open connection in TLS. The handshake takes place when the connection is first used.
  Socket secure(Socket plain, boolean isClient) throws IOException {
    SSLContext context;
    try {
      context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
    } catch (GeneralSecurityException e) {
      throw new IOException("This JDK does not support TLS: " + e.getMessage(), e);
    }
    var secure =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(plain, plain.getInetAddress().getHostAddress(), 0, true);
    secure.setUseClientMode(isClient);
    secure.setEnabledProtocols(VERSIONS);
    if (!isClient) {
      secure.setNeedClientAuth(true);
    }
    return secure;
  }
}
