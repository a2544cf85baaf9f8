package io.relais.broker.listener;

import io.netty.handler.ssl.SslContext;
import io.relais.broker.settings.ClientCertificate;
import io.relais.formats.tls.CipherSuites;
import io.relais.formats.tls.Identity;
import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import io.relais.formats.tls.Trust;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate and private key of a listener. The files are read and compared every two
/// seconds, so any kind of change is detected: overwriting a file, renaming a file, or switching a
/// symbolic link, as Kubernetes does. If the new files do not work, the old ones stay in use.
/// Certificate revocation lists (CRLs) are the exception: if they cannot be read, no client
/// certificate is trusted.
///
/// Owner: a virtual thread writes the volatile fields, and any thread reads them. Limits:
/// [#CRL_BYTES_MAX] for each CRL file, and the size limit of [TlsFile] for the other files.
final class TlsIdentity implements TlsContexts {
  private static final Logger LOG = LoggerFactory.getLogger(TlsIdentity.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private static final int CRL_BYTES_MAX = 32 << 20;

  /// The current contents of the files, or the reason why they cannot be read.
  ///
  /// @param crlFailure why the CRL files cannot be read, or null
  private record FileSnapshot(
      @Nullable Contents contents,
      List<TlsFile> crl,
      @Nullable IOException failure,
      @Nullable IOException crlFailure) {
    static FileSnapshot at(TlsSettings settings) {
      List<TlsFile> crl = new ArrayList<>();
      IOException crlFailure = null;
      try {
        for (Path file : settings.crl()) {
          crl.add(TlsFile.read(file, CRL_BYTES_MAX));
        }
      } catch (IOException e) {
        crl.clear();
        crlFailure = e;
      }
      try {
        return new FileSnapshot(Contents.of(settings), List.copyOf(crl), null, crlFailure);
      } catch (IOException e) {
        return new FileSnapshot(null, List.copyOf(crl), e, crlFailure);
      }
    }

    boolean sameAs(FileSnapshot other) {
      return Objects.equals(contents, other.contents);
    }

    boolean hasSameListsAs(FileSnapshot other) {
      return crl.equals(other.crl) && (crlFailure == null) == (other.crlFailure == null);
    }
  }

  private record Contents(
      TlsFile certificate, TlsFile key, @Nullable TlsFile password, List<TlsFile> authorities) {
    static Contents of(TlsSettings settings) throws IOException {
      TlsFile certificate = TlsFile.read(settings.certificate());
      TlsFile key = TlsFile.read(settings.key());
      List<TlsFile> authorities = new ArrayList<>();
      if (settings.ca() != null) {
        authorities.add(TlsFile.read(settings.ca()));
      }
      if (settings.caDirectory() != null) {
        authorities.addAll(TlsFile.readHashed(settings.caDirectory()));
      }
      Path password = settings.keyPasswordFile();
      return new Contents(
          certificate, key, password == null ? null : TlsFile.read(password), authorities);
    }
  }

  private final String listener;
  private final TlsSettings settings;
  private volatile SslContext context;
  private volatile @Nullable X509TrustManager trust; // null if client certificates are not used
  private volatile ClientTrust clientTrust; // for connected clients; written after `trust`
  private volatile @Nullable BoringSsl boringSsl;
  private FileSnapshot served;
  private volatile Material material;
  private FileSnapshot crlSnapshot;
  private RevocationLists lists;
  private List<String> problems;
  // the CRL files after one failed attempt to load them, kept to detect a second failure
  private @Nullable FileSnapshot failedCrlSnapshot;
  private @Nullable Thread watcher;

  /// @throws IOException with a message that names the file and the problem
  TlsIdentity(String listener, TlsSettings settings) throws IOException {
    this.listener = listener;
    this.settings = settings;
    this.served = FileSnapshot.at(settings);
    this.crlSnapshot = served;
    this.material = material(settings, served);
    this.lists = lists(settings, served);
    Instant now = Instant.now();
    this.problems = lists.problems(now);
    this.clientTrust = new ClientTrust(material.authorities, lists);
    use(material, lists, now);
    warn(problems);
    warnOfDates();
  }

  /// Loads the native library, if it can serve these settings. Must be called before [#watch].
  @Override
  public void addBoringSsl() {
    boringSsl = new BoringSsl(listener, settings, material.identity, Instant.now());
  }

  @Override
  public List<ServerHello.Engine> nativeEngines() {
    BoringSsl now = boringSsl;
    return now == null ? List.of() : now.engines();
  }

  @Override
  public SslContext context() {
    return context;
  }

  /// Verifies the client's certificate, because the JDK skips verification when it resumes a
  /// session.
  ///
  /// @return null if the client has no certificate
  @Override
  public @Nullable X509Certificate trustedClient(SSLSession session) throws CertificateException {
    X509TrustManager now = trust;
    if (now == null) {
      return null;
    }
    List<X509Certificate> chain = clientChain(session);
    if (chain.isEmpty()) {
      return null;
    }
    now.checkClientTrusted(
        chain.toArray(X509Certificate[]::new), chain.getFirst().getPublicKey().getAlgorithm());
    return chain.getFirst();
  }

  @Override
  public @Nullable TlsCredential credential(SSLSession session) {
    List<X509Certificate> chain = trust == null ? List.of() : clientChain(session);
    if (chain.isEmpty()) {
      return null;
    }
    // Do not capture the ClientTrust, because connections would keep its old CRLs in memory.
    List<X509Certificate> authorities = clientTrust.authorities();
    return () -> clientTrust.revocation(chain, authorities, Instant.now());
  }

  private static List<X509Certificate> clientChain(SSLSession session) {
    try {
      return Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException e) {
      // The client sent no certificate. The TLS settings must allow that, or the handshake would
      // already have failed.
      return List.of();
    }
  }

  @Override
  public List<X509Certificate> chain() {
    return material.identity.chain();
  }

  @Override
  public void watch(Runnable onChange) {
    watcher = Threads.light().name("relais-certificates-" + listener).start(() -> run(onChange));
  }

  private void run(Runnable onChange) {
    FileSnapshot failed = served;
    boolean logged = true;
    while (true) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException unused) { // close() was called
        return;
      }
      rotateTicketKeys(Instant.now());
      FileSnapshot now = FileSnapshot.at(settings);
      checkRevocationLists(now);
      // CAs count as removed only once the files have stayed the same for one interval, because a
      // file that is being written can lack some of them.
      if (updateClientTrust(
          now.sameAs(served) ? material.authorities : clientTrust.authorities())) {
        onChange.run();
      }
      if (now.sameAs(served)) {
        failed = served;
        logged = true;
        continue;
      }
      // The certificate and key files are not replaced at the same moment, so they may briefly not
      // match. An error is therefore logged only if the same files fail again at the next check.
      boolean again = now.sameAs(failed);
      if (again && logged) {
        continue;
      }
      try {
        Material next = material(settings, now);
        if (next.hasExpired() && !material.hasExpired()) {
          throw new IOException(
              settings.certificate() + ": expired on " + next.leaf().getNotAfter().toInstant());
        }
        use(next, lists, Instant.now());
        material = next;
        clientTrust =
            new ClientTrust(
                Stream.concat(clientTrust.authorities().stream(), next.authorities.stream())
                    .toList(),
                lists);
        if (boringSsl != null) {
          addBoringSsl();
        }
        served = now;
        failed = now;
        logged = true;
        LOG.info(
            "listener {}: new connections now use the new {}", listener, settings.certificate());
        warnOfDates();
      } catch (IOException e) {
        failed = now;
        logged = again;
        if (again) {
          LOG.warn(
              "listener {}: the changed TLS files do not work, so the old ones stay in use: {}",
              listener,
              e.getMessage());
        }
      } catch (RuntimeException e) {
        // a security provider that fails on a file must not stop the watcher
        failed = now;
        logged = true;
        LOG.warn("listener {}: the changed TLS files are not used", listener, e);
      }
    }
  }

  /// @return whether the CAs or the CRLs have changed
  private boolean updateClientTrust(List<X509Certificate> authorities) {
    var next = new ClientTrust(authorities, lists);
    if (next.equals(clientTrust)) {
      return false;
    }
    clientTrust = next;
    return true;
  }

  void rotateTicketKeys(Instant now) {
    if (boringSsl != null) {
      boringSsl.rotateTicketKeys(now);
    }
  }

  /// Applies CRLs that have changed or expired. If loading them fails twice in a row, no client
  /// certificate is trusted. A single failure is tolerated, because a file may be in the middle of
  /// an update.
  private void checkRevocationLists(FileSnapshot now) {
    if (settings.crl().isEmpty()) {
      return;
    }
    try {
      RevocationLists next = lists;
      if (now.hasSameListsAs(crlSnapshot)) {
        failedCrlSnapshot = null;
      } else {
        next = changed(now);
      }
      Instant time = Instant.now();
      List<String> currentProblems = next.problems(time);
      if (next == lists && currentProblems.equals(problems)) {
        return;
      }
      use(material, next, time);
      lists = next;
      problems = currentProblems;
      warn(currentProblems);
    } catch (IOException | RuntimeException e) {
      // a failing security provider must not stop the watcher
      LOG.warn("listener {}: the changed certificate revocation lists are not used", listener, e);
    }
  }

  private RevocationLists changed(FileSnapshot now) {
    boolean again = failedCrlSnapshot != null && now.hasSameListsAs(failedCrlSnapshot);
    try {
      RevocationLists next = lists(settings, now);
      crlSnapshot = now;
      failedCrlSnapshot = null;
      LOG.info("listener {}: new certificate revocation lists are in use", listener);
      return next;
    } catch (IOException e) {
      if (!again) {
        failedCrlSnapshot = now;
        return lists;
      }
      crlSnapshot = now;
      failedCrlSnapshot = null;
      LOG.warn(
          "listener {}: clients with certificates are refused, because a certificate revocation list"
              + " cannot be read: {}",
          listener,
          e.getMessage());
      return RevocationLists.none();
    }
  }

  private void warn(List<String> currentProblems) {
    for (String problem : currentProblems) {
      LOG.warn(
          "listener {}: clients with certificates from this CA are refused until there is a new"
              + " certificate revocation list: {}",
          listener,
          problem);
    }
  }

  /// Warns if the certificate has expired or is not valid yet. The certificate is still served,
  /// because the clock may be wrong and many devices do not check dates.
  private void warnOfDates() {
    Instant begin = material.leaf().getNotBefore().toInstant();
    if (material.hasExpired() || begin.isAfter(Instant.now())) {
      LOG.warn(
          "listener {}: clients may refuse {}, which is valid only from {} to {}; renew it, or correct the clock",
          listener,
          settings.certificate(),
          begin,
          material.leaf().getNotAfter().toInstant());
    }
  }

  /// The contents of the certificate and key files.
  ///
  /// @param authorities the CAs for client certificates
  private record Material(Identity identity, List<X509Certificate> authorities) {
    X509Certificate leaf() {
      return identity.chain().getFirst();
    }

    boolean hasExpired() {
      return leaf().getNotAfter().toInstant().isBefore(Instant.now());
    }
  }

  private static RevocationLists lists(TlsSettings settings, FileSnapshot snapshot)
      throws IOException {
    if (snapshot.crlFailure != null) {
      throw snapshot.crlFailure;
    }
    return settings.crl().isEmpty() ? RevocationLists.none() : RevocationLists.of(snapshot.crl);
  }

  private static Material material(TlsSettings settings, FileSnapshot snapshot) throws IOException {
    if (snapshot.failure != null) {
      throw snapshot.failure;
    }
    Contents files = Objects.requireNonNull(snapshot.contents);
    String password = files.password == null ? null : files.password.firstLine();
    Identity identity = Identity.of(files.certificate, files.key, password);
    List<X509Certificate> authorities = new ArrayList<>();
    for (TlsFile file : files.authorities) {
      authorities.addAll(Pem.certificates(file));
    }
    if (authorities.isEmpty() && settings.clientCertificate() != ClientCertificate.NONE) {
      throw new IOException(
          "%1$s: contains no CA certificates; put them there and run `openssl rehash %1$s`"
              .formatted(settings.caDirectory()));
    }
    return new Material(identity.completedFrom(authorities), authorities);
  }

  private void use(Material files, RevocationLists revoked, Instant now) throws IOException {
    TrustManager[] clients = {}; // null would load all of the system's CAs
    if (!settings.crl().isEmpty()) {
      clients = revoked.trust(files.authorities, now).getTrustManagers();
    } else if (settings.clientCertificate() != ClientCertificate.NONE) {
      clients = Trust.factory(files.authorities).getTrustManagers();
    }
    try {
      // Netty's builder would first test itself with a built-in key, which delays the startup.
      SSLContext jdk = SSLContext.getInstance("TLS");
      jdk.init(files.identity.keyManagers("key").getKeyManagers(), clients, null);
      context = TlsContexts.withSettings(jdk, settings);
      trust = clients.length == 0 ? null : (X509TrustManager) clients[0];
    } catch (GeneralSecurityException e) {
      throw new IOException(settings.certificate() + ": " + e.getMessage(), e);
    }
    if (settings.versions().contains("TLSv1.2")
        && !CipherSuites.canServeTls12(context.cipherSuites(), files.identity.key())) {
      LOG.warn(
          "listener {}: TLS 1.2 clients cannot connect, because no suite in tls.ciphers fits the {}"
              + " key; an RSA key needs ECDHE-RSA suites, and other keys need ECDHE-ECDSA suites",
          listener,
          files.identity.key().getAlgorithm());
    }
  }

  @Override
  public void close() {
    if (watcher != null) {
      watcher.interrupt();
    }
  }
}
