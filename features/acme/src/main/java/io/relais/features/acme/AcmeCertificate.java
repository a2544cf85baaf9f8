package io.relais.features.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.formats.tls.Identity;
import io.relais.formats.tls.TlsFile;
import io.relais.runtime.Clock;
import io.relais.runtime.WebService;
import io.relais.runtime.Worker;
import io.relais.server.config.AcmeConfiguration;
import io.relais.storage.PrivateFiles;
import io.relais.telemetry.rule.Texts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a current certificate in the store, and a copy of it in the file that listeners watch.
/// Nodes with the same authority, domains and key type share one.
///
/// Owner: the thread `relais-acme`. Any thread may ask for the [#problem].
final class AcmeCertificate implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(AcmeCertificate.class);
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

  private static final int PROBLEM_CHARS_MAX = 1_000;

  /// @param pem the chain and the key
  record Issued(String pem, Instant validFrom, Instant expiresAt) {
    /// When a third of its life is left.
    Instant renewAt() {
      return expiresAt.minus(Duration.between(validFrom, expiresAt).dividedBy(3));
    }

    @Override
    public String toString() {
      return "Issued[" + expiresAt + "]"; // no key in logs
    }
  }

  private final DocumentStore store;
  private final Clock clock;
  private final Issuer issuer;
  private final AcmeConfiguration settings;
  private final String domains;
  private final Path file;
  private final String id;

  private final DocumentCollection<Issued> certificates;
  private final DocumentCollection<Keys.AccountKey> accounts;
  private final Attempts attempts;

  private volatile @Nullable String problemHere;

  /// Writes the file, so listeners can open.
  AcmeCertificate(
      DocumentStore store, AcmeConfiguration settings, Path data, Issuer issuer, Clock clock)
      throws IOException {
    this.store = store;
    this.issuer = issuer;
    this.clock = clock;
    this.settings = settings;
    this.domains = String.join(", ", new TreeSet<>(settings.domains()));
    this.file = AcmeConfiguration.fileIn(data);
    this.id = idOf(settings.directory() + " " + settings.keyType() + " " + domains);

    this.certificates = new DocumentCollection<>(store, "acme-certificates", Issued.class);
    this.accounts = new DocumentCollection<>(store, "acme-accounts", Keys.AccountKey.class);
    this.attempts = new Attempts(store, id, clock);
    writeFile();
  }

  private static String idOf(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
  }

  @Override
  public Duration step() throws InterruptedException {
    try {
      Attempts.Attempt own = isDue() && store.hasQuorum() ? attempts.begin(issuer.timeout()) : null;
      if (own != null && isDue()) {
        renew(own);
      } else if (own != null) {
        attempts.succeeded(own); // another node has just finished
      }
      writeFile();
      problemHere = null;
    } catch (IOException | RuntimeException e) {
      problemHere = "cannot store it: " + e;
    }
    return BETWEEN_LOOKS;
  }

  private boolean isDue() {
    Issued current = certificates.get(id);
    return current == null || clock.instant().isAfter(current.renewAt());
  }

  private void renew(Attempts.Attempt own) throws InterruptedException {
    LOG.info(
        "Ordering a certificate for {} from {}", domains, WebService.shown(settings.directory()));
    try {
      Issued issued = keep(issuer.order(accountKey()));
      LOG.info(
          "Got a certificate for {}. It expires at {}, and is renewed at {}",
          domains,
          issued.expiresAt,
          issued.renewAt().truncatedTo(ChronoUnit.SECONDS));
      if (isDue()) {
        attempts.failed(own, "the new certificate is old already; check the clock", Instant.EPOCH);
      } else {
        attempts.succeeded(own);
      }
    } catch (ExecutionException
        | TimeoutException
        | GeneralSecurityException
        | IOException
        | RuntimeException e) {
      Throwable failure = e instanceof ExecutionException ? requireNonNullElse(e.getCause(), e) : e;
      String why = Texts.cut(issuer.explain(failure), PROBLEM_CHARS_MAX);
      LOG.warn("Cannot get a certificate for {}: {}", domains, why);
      attempts.failed(
          own,
          why,
          failure instanceof AcmeRateLimitedException limit
              ? limit.getRetryAfter().orElse(Instant.EPOCH)
              : Instant.EPOCH);
    }
  }

  private KeyPair accountKey() throws GeneralSecurityException {
    String account = idOf(settings.directory() + " " + settings.eabKid());
    var _ = accounts.create(account, Keys.AccountKey.generate()); // an older one stays
    return requireNonNull(accounts.get(account)).pair();
  }

  private Issued keep(Identity identity) throws IOException {
    X509Certificate own = identity.chain().getFirst();
    var issued =
        new Issued(
            Keys.pem(identity.chain(), identity.key()),
            own.getNotBefore().toInstant(),
            own.getNotAfter().toInstant());
    // A certificate that listeners refuse would stop the next start of every node.
    var text = new TlsFile(file, issued.pem.getBytes(UTF_8));
    var _ = Identity.of(text, text, null);
    certificates.put(id, issued);
    certificates
        .all()
        .forEach(
            (other, old) -> {
              if (old.expiresAt.isBefore(issued.validFrom)) {
                certificates.dropLater(other);
              }
            });
    return issued;
  }

  /// After a change of the domains, the old certificate stays until the new one is there.
  private void writeFile() throws IOException {
    Issued current = certificates.get(id);
    if (!Files.exists(file)) {
      PrivateFiles.write(file, current == null ? Keys.placeholder(clock.instant()) : current.pem);
    } else if (current != null
        && !current.pem.equals(Files.readString(file, StandardCharsets.ISO_8859_1))) {
      PrivateFiles.write(file, current.pem);
    }
  }

  /// Why there is no new certificate; null: all is well.
  @Nullable String problem() {
    String why = problemHere;
    if (why == null && isDue()) {
      why = attempts.problem();
    }
    if (why == null) {
      return null;
    }
    Issued current = certificates.get(id);
    return current == null
        ? "no certificate for %s: %s".formatted(domains, why)
        : "the certificate for %s %s at %s, and there is no new one: %s"
            .formatted(
                domains,
                current.expiresAt.isAfter(clock.instant()) ? "expires" : "expired",
                current.expiresAt,
                why);
  }
}
