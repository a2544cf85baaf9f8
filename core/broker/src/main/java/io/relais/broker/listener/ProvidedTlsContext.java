package io.relais.broker.listener;

import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// An `SSLContext` that the embedding program provides. Its own trust managers verify clients.
record ProvidedTlsContext(SslContext context) implements TlsContexts {
  static ProvidedTlsContext of(SSLContext given, TlsSettings settings) {
    return new ProvidedTlsContext(TlsContexts.withSettings(given, settings));
  }

  @Override
  public @Nullable X509Certificate trustedClient(SSLSession session) {
    try {
      return (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      // The client sent no certificate. The TLS settings must allow that, or the handshake would
      // already have failed.
      return null;
    }
  }
}
