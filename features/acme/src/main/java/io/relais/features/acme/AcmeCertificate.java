package io.relais.features.acme;

import static java.util.Objects.requireNonNull;

import io.relais.api.AcmeStatus;
import io.relais.broker.control.SecretFields;
import io.relais.node.config.AcmeConfiguration;
import io.relais.rules.rule.Texts;
import io.relais.runtime.Clock;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a current certificate in the store, and a copy of it in the file that listeners watch.
/// Nodes with the same CA, domains and key type share one certificate.
///
/// Owner: the `relais-acme` thread. Any thread may call [#problem].
final class AcmeCertificate implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(AcmeCertificate.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final int PROBLEM_CHARS_MAX = 1_000;

  /// How long a node may take for one step of a certificate order, including its requests to the CA
  /// and its DNS hook, but not `dns-wait`. After that, another node may take over the order.
  private static final Duration STEP_MAX = Duration.ofMinutes(9);

  private static final Duration SLOW = Duration.ofMinutes(30);
  private static final Duration ADVICE_RETRY = Duration.ofHours(1);

  private final AcmeDocuments documents;
  private final Clock clock;
  private final Issuer issuer;
  private final AcmeConfiguration settings;
  private final Supplier<Set<String>> otherNodes;
  private final String domains;
  private final Path file;
  private final String id;
  private final Attempts attempts;
  private final Ordering ordering;
  private boolean hasRequestedAdvice; // whether the CA was asked when to renew since startup
  private volatile @Nullable String localProblem;

  /// Also writes the certificate file, so that listeners can open.
  AcmeCertificate(
      AcmeDocuments documents,
      AcmeConfiguration settings,
      Path data,
      Issuer issuer,
      Solver solver,
      Supplier<Set<String>> otherNodes,
      Clock clock)
      throws IOException {
    this.documents = documents;
    this.issuer = issuer;
    this.clock = clock;
    this.settings = settings;
    this.otherNodes = otherNodes;
    this.domains = String.join(", ", new TreeSet<>(settings.domains()));
    this.file = AcmeConfiguration.fileIn(data);
    this.id = AcmeDocuments.idOf(settings.directory() + " " + settings.keyType() + " " + domains);
    this.attempts =
        new Attempts(
            documents.store,
            id,
            AcmeDocuments.idOf(settings.directory() + " " + domains),
            documents::now);
    this.ordering = new Ordering(documents, settings, id, issuer, solver);
    writeFile();
  }

  @Override
  public Duration step() throws InterruptedException {
    try {
      try {
        if (documents.store.hasQuorum()) {
          maintain();
        }
      } finally {
        writeFile();
      }
      localProblem = null;
    } catch (IOException | RuntimeException e) {
      localProblem = "cannot store it: " + e;
    }
    return POLL_INTERVAL;
  }

  private void maintain() throws InterruptedException {
    if (!id.equals(documents.uses.get(documents.store.node()))) {
      documents.uses.put(documents.store.node(), id);
    }
    if (current() == null) {
      documents.secrets.prepare(); // another node may have the key that decrypts the certificate
    }
    Attempts.Attempt attempt =
        isDue() || wantsAdvice()
            ? attempts.begin(STEP_MAX.plus(settings.dnsWait()), documents.requests.get(id))
            : null;
    // Check again whether renewal is due, because another node may have just renewed the
    // certificate.
    if (attempt != null && isDue()) {
      renew(attempt);
    } else if (attempt != null) {
      if (wantsAdvice()) {
        requestAdvice(requireNonNull(current()));
      }
      attempts.succeeded(attempt);
    }
    if (current() != null) {
      documents.dropUnused(otherNodes.get());
    }
  }

  private @Nullable Issued current() {
    Issued stored = documents.certificates.get(id);
    return stored == null || SecretFields.isMissing(stored.pem()) ? null : stored;
  }

  private Renewal renewal(Issued issued) {
    Renewal stored = documents.renewals.get(id);
    return stored != null && stored.fingerprint().equals(issued.fingerprint())
        ? stored
        : Renewal.of(issued);
  }

  private boolean isDue() {
    Issued current = current();
    return current == null
        || documents.orders.ids().contains(id)
        || documents.requests.get(id) != null
        || !documents.now().isBefore(renewal(current).renewAt());
  }

  private boolean wantsAdvice() {
    Issued current = current();
    return current != null
        && (!hasRequestedAdvice || !documents.now().isBefore(renewal(current).askAt()));
  }

  private void requestAdvice(Issued current) throws InterruptedException {
    hasRequestedAdvice = true;
    Renewal next = renewal(current);
    try {
      next =
          next.advised(current, issuer.advise(current.parse()), documents.now(), clock.instant());
    } catch (IOException | GeneralSecurityException e) {
      LOG.info(
          "Cannot query when to renew the certificate for {}: {}",
          domains,
          Texts.cut(String.valueOf(e.getMessage()), PROBLEM_CHARS_MAX));
      next =
          next.askAfter(Collections.max(List.of(ADVICE_RETRY, retryAfterOf(e))), documents.now());
    }
    documents.renewals.put(id, next);
  }

  private static Duration retryAfterOf(Exception e) {
    return e instanceof Issuer.RequestFailedException failure ? failure.pause : Duration.ZERO;
  }

  private void renew(Attempts.Attempt attempt) throws InterruptedException {
    Issued current = current();
    try {
      switch (ordering.advance(current)) {
        case Ordering.Waiting(Duration pause) -> attempts.paused(attempt, pause);
        case Ordering.Signed(Issued issued, Instant orderedAt) -> {
          storeCertificate(issued, orderedAt, current);
          attempts.succeeded(attempt);
        }
      }
    } catch (IOException | GeneralSecurityException | ApiException e) {
      String reason =
          Texts.cut(
              (e instanceof ApiException ? "the store reports: " : "") + e.getMessage(),
              PROBLEM_CHARS_MAX);
      LOG.warn("Cannot get a certificate for {}: {}", domains, reason);
      attempts.failed(
          attempt,
          reason,
          retryAfterOf(e),
          current == null ? Duration.ofDays(1) : current.life().dividedBy(20));
    }
  }

  /// Stores a new certificate. The stored order is deleted last, so that after a crash the node
  /// finds the order and stores the certificate again.
  private void storeCertificate(Issued issued, Instant orderedAt, @Nullable Issued old) {
    if (!issued.equals(old)) {
      Renewal renewal =
          Renewal.ofNew(
              issued,
              orderedAt,
              documents.now(),
              old == null ? null : renewal(old),
              documents.requests.get(id) != null);
      documents.renewals.put(id, renewal);
      documents.certificates.put(id, issued);
      LOG.info("Got a certificate for {}. It expires at {}", domains, issued.expiresAt());
    }
    documents.requests.drop(id);
    documents.orders.drop(id);
  }

  /// Requests a certificate with a new private key. If an earlier attempt has failed, this ends the
  /// backoff, so that the node retries sooner. May be called from any thread, and may block.
  void renewNow() {
    Issued current = current();
    Instant from = current == null || isDue() ? Instant.EPOCH : renewal(current).requestAt();
    if (documents.now().isBefore(from)) {
      throw ApiException.conflict(
          "The certificate was renewed four times in a row, and Let's Encrypt issues only five"
              + " certificates per week for the same names; try again at "
              + documents.toCalendarTime(from).truncatedTo(ChronoUnit.SECONDS));
    }
    documents.requests.put(id, attempts.last().number());
  }

  /// May be called from any thread.
  AcmeStatus status() {
    Issued current = current();
    return new AcmeStatus(
        settings.domains(),
        current == null ? null : current.expiresAt(),
        current == null || isDue() ? null : documents.toCalendarTime(renewal(current).renewAt()),
        problem());
  }

  /// Writes the current certificate to the file, or a placeholder if there is neither a certificate
  /// nor a file. After the domains have changed, the old certificate stays until the new one has
  /// been issued.
  private void writeFile() throws IOException {
    Issued current = current();
    if (!Files.exists(file)) {
      PrivateFiles.write(file, current == null ? Keys.placeholder(clock.instant()) : current.pem());
    } else if (current != null
        && !current.pem().equals(Files.readString(file, StandardCharsets.ISO_8859_1))) {
      PrivateFiles.write(file, current.pem());
    }
  }

  /// Describes why no new certificate could be obtained, or returns null if there is no problem.
  @Nullable String problem() {
    String reason = localProblem;
    if (reason == null && isDue()) {
      reason = Optional.ofNullable(attempts.problem()).orElse(slowOrder());
    }
    Issued current = current();
    if (reason == null) {
      return current == null ? null : clockProblem(current);
    }
    return current == null
        ? "no certificate for %s: %s".formatted(domains, reason)
        : "the certificate for %s %s at %s, and there is no new one: %s"
            .formatted(
                domains,
                current.expiresAt().isAfter(clock.instant()) ? "expires" : "expired",
                current.expiresAt(),
                reason);
  }

  private @Nullable String slowOrder() {
    Ordering.Order order = documents.orders.get(id);
    Instant since = order == null ? null : order.waitingSince();
    return since != null && documents.now().isAfter(since.plus(SLOW))
        ? "the CA has been processing the order since "
            + documents.toCalendarTime(since).truncatedTo(ChronoUnit.SECONDS)
        : null;
  }

  private @Nullable String clockProblem(Issued current) {
    Instant now = clock.instant();
    boolean fits = now.isAfter(current.validFrom()) && now.isBefore(current.renewAt());
    return fits || renewal(current).skew().isZero()
        ? null
        : "the new certificate for %s is valid from %s to %s; check the clocks of this machine and the CA"
            .formatted(domains, current.validFrom(), current.expiresAt());
  }
}
