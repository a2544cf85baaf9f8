package io.relais.broker.listener;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.relais.formats.tls.CipherSuites;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The source of a listener's TLS contexts: either files, or the program that embeds the node.
sealed interface TlsContexts extends AutoCloseable permits TlsIdentity, ProvidedTlsContext {
  /// The JDK's context for a new connection.
  SslContext context();

  /// Returns the verified client certificate of a TLS session.
  ///
  /// @return null if the client has no certificate
  @Nullable X509Certificate trustedClient(SSLSession session) throws CertificateException;

  /// Returns the credential with which to check later whether the client's certificate has been
  /// revoked. Call this before [#trustedClient], so that no change between the two calls is missed.
  ///
  /// @return null if the client has no certificate, or revocations cannot be detected
  default @Nullable TlsCredential credential(SSLSession session) {
    return null;
  }

  /// Returns the native TLS implementations (BoringSSL) to try before falling back to the JDK's
  /// [#context()].
  default List<ServerHello.Engine> nativeEngines() {
    return List.of();
  }

  /// Returns the server's certificate chain, or an empty list if it is unknown.
  default List<X509Certificate> chain() {
    return List.of();
  }

  default void addBoringSsl() {}

  /// Starts reloading the files when they change.
  ///
  /// @param onChange runs on the watcher's thread when client certificates may have been revoked
  default void watch(Runnable onChange) {}

  @Override
  default void close() {}

  /// Returns a server context that has the listener's TLS versions, cipher suites and demand for
  /// client certificates.
  static SslContext withSettings(SSLContext context, TlsSettings settings) {
    return new JdkSslContext(
        context,
        false,
        CipherSuites.chosen(settings.ciphers()),
        SupportedCipherSuiteFilter.INSTANCE,
        null,
        clientAuth(settings),
        settings.versions().toArray(String[]::new),
        false);
  }

  private static ClientAuth clientAuth(TlsSettings settings) {
    return switch (settings.clientCertificate()) {
      case NONE -> ClientAuth.NONE;
      case OPTIONAL -> ClientAuth.OPTIONAL;
      case REQUIRED -> ClientAuth.REQUIRE;
    };
  }
}
