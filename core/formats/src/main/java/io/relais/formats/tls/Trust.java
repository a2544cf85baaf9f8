package io.relais.formats.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Verifies the peer's certificate against a set of CAs. The JDK also verifies a server's host name
/// if the connection requests that. Host names that the JDK refuses to match are verified by
/// [HostNames].
///
/// Owner: immutable.
public final class Trust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager delegate;
  private final boolean anyHost;

  private Trust(X509ExtendedTrustManager delegate, boolean anyHost) {
    this.delegate = delegate;
    this.anyHost = anyHost;
  }

  /// @param authorities the trusted CAs, or null to use the JDK's default CAs
  public static Trust of(@Nullable List<X509Certificate> authorities) throws IOException {
    return new Trust((X509ExtendedTrustManager) factory(authorities).getTrustManagers()[0], false);
  }

  /// Creates a factory for libraries that only accept a `TrustManagerFactory`. Its trust managers
  /// support only the host names that the JDK accepts.
  ///
  /// @param authorities the trusted CAs, or null to use the JDK's default CAs
  public static TrustManagerFactory factory(@Nullable List<X509Certificate> authorities)
      throws IOException {
    try {
      KeyStore store = null;
      if (authorities != null) {
        store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate ca : authorities) {
          store.setCertificateEntry("authority-" + store.size(), ca);
        }
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return factory;
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot use the CA certificates: " + e.getMessage(), e);
    }
  }

  /// Returns a trust manager that verifies everything except the host name.
  public Trust forAnyHost() {
    return new Trust(delegate, true);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String kind) throws CertificateException {
    delegate.checkServerTrusted(chain, kind);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String kind, @Nullable Socket socket)
      throws CertificateException {
    SSLSession session = socket instanceof SSLSocket secure ? secure.getHandshakeSession() : null;
    if (!checkedHere(chain, kind, session)) {
      delegate.checkServerTrusted(chain, kind, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String kind, @Nullable SSLEngine engine)
      throws CertificateException {
    if (!checkedHere(chain, kind, engine == null ? null : engine.getHandshakeSession())) {
      delegate.checkServerTrusted(chain, kind, engine);
    }
  }

  /// Verifies the server's certificate if the JDK's host name check must be avoided: when any host
  /// is accepted, or when the JDK refuses to match the host name.
  ///
  /// @return false if the certificate was not checked here, so the JDK must check it
  private boolean checkedHere(X509Certificate[] chain, String kind, @Nullable SSLSession session)
      throws CertificateException {
    String host = session == null ? null : session.getPeerHost();
    if (anyHost) {
      delegate.checkServerTrusted(chain, kind);
      return true;
    }
    if (host == null || !HostNames.isUnusual(host)) {
      return false;
    }
    delegate.checkServerTrusted(chain, kind);
    if (!HostNames.isFor(chain[0], host)) {
      throw new CertificateException("No subject alternative DNS name matching " + host + " found");
    }
    return true;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String kind) throws CertificateException {
    delegate.checkClientTrusted(chain, kind);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String kind, @Nullable Socket socket)
      throws CertificateException {
    delegate.checkClientTrusted(chain, kind, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String kind, @Nullable SSLEngine engine)
      throws CertificateException {
    delegate.checkClientTrusted(chain, kind, engine);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return delegate.getAcceptedIssuers();
  }
}
