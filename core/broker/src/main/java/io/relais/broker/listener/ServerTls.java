package io.relais.broker.listener;

import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.security.KeyManagementException;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// TLS for servers that do not use Netty, with the same files and rules as a listener. When the
/// files change, new connections use the new files.
///
/// Owner: any thread. The caller that created it must close it.
public final class ServerTls implements AutoCloseable {
  private final TlsIdentity identity;
  private final TlsSettings settings;
  private final SSLContext context;

  /// @param name the server's name, for log and error messages
  /// @throws IOException with a message that names the file and the problem
  public ServerTls(String name, TlsSettings settings) throws IOException {
    this.identity = new TlsIdentity(name, settings);
    this.settings = settings;
    this.context =
        new DelegatingContext(new DelegatingSpi(identity), current(identity).getProvider());
    identity.watch(() -> {}); // a client certificate never replaces the API token
  }

  private static SSLContext current(TlsIdentity identity) {
    return ((JdkSslContext) identity.context()).context();
  }

  /// Returns the context, which stays the same object when the files change.
  public SSLContext context() {
    return context;
  }

  public X509Certificate certificate() {
    return identity.chain().getFirst();
  }

  /// The parameters for one connection.
  public SSLParameters parameters() {
    SSLParameters parameters = current(identity).getDefaultSSLParameters();
    parameters.setProtocols(settings.versions().toArray(String[]::new));
    parameters.setCipherSuites(identity.context().cipherSuites().toArray(String[]::new));
    switch (settings.clientCertificate()) {
      case NONE -> {}
      case OPTIONAL -> parameters.setWantClientAuth(true);
      case REQUIRED -> parameters.setNeedClientAuth(true);
    }
    return parameters;
  }

  @Override
  public void close() {
    identity.close();
  }

  /// A context that delegates all calls to the current context. It is needed because the JDK's
  /// servers keep one context forever.
  private static final class DelegatingContext extends SSLContext {
    DelegatingContext(SSLContextSpi spi, Provider provider) {
      super(spi, provider, "TLS");
    }
  }

  /// Delegates calls to the current context.
  private static final class DelegatingSpi extends SSLContextSpi {
    private final TlsIdentity identity;

    DelegatingSpi(TlsIdentity identity) {
      this.identity = identity;
    }

    @Override
    protected void engineInit(
        KeyManager @Nullable [] keys,
        TrustManager @Nullable [] trust,
        @Nullable SecureRandom random)
        throws KeyManagementException {
      throw new KeyManagementException("This context follows files and is not initialized");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return current(identity).getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return current(identity).getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return current(identity).createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return current(identity).createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return current(identity).getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return current(identity).getClientSessionContext();
    }

    @Override
    protected SSLParameters engineGetDefaultSSLParameters() {
      return current(identity).getDefaultSSLParameters();
    }

    @Override
    protected SSLParameters engineGetSupportedSSLParameters() {
      return current(identity).getSupportedSSLParameters();
    }
  }
}
