package io.relais.node.store;

import io.relais.cluster.peer.NodeTls;
import io.relais.formats.tls.Identity;
import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import io.relais.formats.tls.Trust;
import io.relais.node.config.ClusterTlsConfiguration;
import java.io.IOException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate files of a cluster node. When the files change, new connections start using them
/// shortly afterwards.
///
/// Owner: any thread.
public final class ClusterCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterCertificates.class);
  private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final String ALIAS = "node";
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

  /// A snapshot of the files.
  private record Contents(TlsFile certificate, TlsFile key, TlsFile ca) {}

  private record Current(Contents files, X509ExtendedKeyManager keys, X509TrustManager trust) {}

  private final ClusterTlsConfiguration settings;
  private Current current;
  private @Nullable Contents failed;
  private long lastPollNanos = System.nanoTime();

  private ClusterCertificates(ClusterTlsConfiguration settings) throws IOException {
    this.settings = settings;
    this.current = use(read());
  }

  /// @throws IOException with a message that names the file and the problem
  public static NodeTls read(ClusterTlsConfiguration settings) throws IOException {
    var certificates = new ClusterCertificates(settings);
    return new NodeTls(certificates.new Keys(), certificates.new CurrentTrust());
  }

  private synchronized Current current() {
    long now = System.nanoTime();
    if (now - lastPollNanos < POLL_INTERVAL_NANOS) {
      return current;
    }
    lastPollNanos = now;
    Contents files = null;
    try {
      files = read();
      if (!files.equals(current.files) && !files.equals(failed)) {
        current = use(files);
        failed = null;
        LOG.info("New connections to other nodes use the new {}", settings.certificate());
      }
    } catch (IOException e) {
      // if the files could not be read at all, one of them is being replaced, so do not warn
      if (files != null) {
        failed = files;
        LOG.warn(
            "The new cluster certificates do not work, so the old ones stay in use: {}",
            e.getMessage());
      }
    }
    return current;
  }

  private Contents read() throws IOException {
    return new Contents(
        TlsFile.read(settings.certificate()),
        TlsFile.read(settings.key()),
        TlsFile.read(settings.ca()));
  }

  private Current use(Contents files) throws IOException {
    Identity identity = Identity.of(files.certificate, files.key, null);
    var loaded =
        new Current(
            files,
            (X509ExtendedKeyManager) identity.keyManagers(ALIAS).getKeyManagers()[0],
            Trust.of(Pem.certificates(files.ca)));
    check(loaded, identity.chain());
    return loaded;
  }

  /// Rejects a certificate that the other nodes would refuse.
  private void check(Current loaded, List<X509Certificate> chain) throws IOException {
    X509Certificate[] all = chain.toArray(X509Certificate[]::new);
    try {
      loaded.trust.checkServerTrusted(all, ANY_KEY_EXCHANGE);
      loaded.trust.checkClientTrusted(all, ANY_KEY_EXCHANGE);
    } catch (CertificateException e) {
      throw new IOException(
          "%s is not signed by the CA in %s, is not valid according to this machine's clock, or does not allow both server and client authentication: %s"
              .formatted(settings.certificate(), settings.ca(), e.getMessage()),
          e);
    }
  }

  private final class Keys extends X509ExtendedKeyManager {
    @Override
    public String chooseEngineClientAlias(
        String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      return ALIAS;
    }

    @Override
    public String chooseEngineServerAlias(
        String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      return ALIAS;
    }

    @Override
    public String chooseClientAlias(
        String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return ALIAS;
    }

    @Override
    public String chooseServerAlias(
        String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return ALIAS;
    }

    @Override
    public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return current().keys.getCertificateChain(ALIAS);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return current().keys.getPrivateKey(ALIAS);
    }
  }

  /// Verifies certificates, but not the names in them. Any certificate from the cluster's CA
  /// identifies a node.
  private final class CurrentTrust extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      current().trust.checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      current().trust.checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return current().trust.getAcceptedIssuers();
    }
  }
}
