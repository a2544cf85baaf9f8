package io.relais.features.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.control.SecretFields;
import io.relais.formats.tls.Identity;
import io.relais.formats.tls.TlsFile;
import io.relais.node.config.AcmeConfiguration;
import io.relais.node.config.AcmeConfiguration.KeyType;
import io.relais.runtime.WebService;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances a certificate order by one step. Before it asks the CA to validate a domain or sign a
/// certificate, it stores the order with its challenge response and private key. So any node can
/// take the next step, and no certificate is issued for a private key that has been lost.
///
/// Owner: the `relais-acme` thread, during one of the [Attempts].
final class Ordering {
  private static final Logger LOG = LoggerFactory.getLogger(Ordering.class);

  /// How long after its creation an order is kept even if the CA reports it as unknown. A new order
  /// may take a while to reach all of the CA's servers.
  private static final Duration KNOWN_AFTER = Duration.ofMinutes(10);

  /// How long an order that the CA reports as unknown is kept if its certificate may already have
  /// been issued. This is longer than [#KNOWN_AFTER], because abandoning such an order could waste
  /// a certificate.
  private static final Duration SIGNED_KEPT = Duration.ofDays(1);

  private static final Duration VALIDATION_MAX = Duration.ofHours(1);

  /// The age at which an unfinished order is abandoned for a new one. It is longer than the
  /// one-week window of Let's Encrypt's rate limit, so an order can wait out that limit.
  private static final Duration AGE_MAX = Duration.ofDays(8);

  private static final long POLL_SECONDS_MAX = 600;

  /// A stored order that is in progress.
  ///
  /// @param proof the challenge response (a file or DNS record) that may currently be published and
  ///   must be removed later, or null if there is none
  /// @param waitingSince when validation or signing was requested from the CA, or null if it has
  ///   not been requested
  record Order(
      String url,
      Keys.Stored key,
      Instant createdAt,
      Solver.@Nullable Proof proof,
      @Nullable Instant waitingSince) {
    Order replace(SecretFields.Replacement replacement) {
      return new Order(url, key.replace(replacement), createdAt, proof, waitingSince);
    }
  }

  sealed interface Result {}

  record Waiting(Duration pause) implements Result {}

  /// The certificate has been issued. The order is kept until the caller has stored the
  /// certificate.
  record Signed(Issued issued, Instant orderedAt) implements Result {}

  private final AcmeDocuments documents;
  private final AcmeConfiguration settings;
  private final String id;
  private final Issuer issuer;
  private final Solver solver;

  Ordering(
      AcmeDocuments documents,
      AcmeConfiguration settings,
      String id,
      Issuer issuer,
      Solver solver) {
    this.documents = documents;
    this.settings = settings;
    this.id = id;
    this.issuer = issuer;
    this.solver = solver;
  }

  Result advance(@Nullable Issued current)
      throws IOException, GeneralSecurityException, InterruptedException {
    try {
      return advance(account(), current);
    } catch (Issuer.AccountRequiredException e) {
      return advance(adoptStoredAccount().orElseThrow(() -> e), current);
    }
  }

  private Result advance(KeyPair account, @Nullable Issued current)
      throws IOException, GeneralSecurityException, InterruptedException {
    Order order = order(account, current);
    Issuer.OrderState state = issuer.inspect(account, order.url);
    boolean mayBeSigned = order.proof == null && order.waitingSince != null;
    if (state instanceof Issuer.Unknown(String unknownReason)
        && !hasPassed(mayBeSigned ? SIGNED_KEPT : KNOWN_AFTER, order.createdAt)) {
      throw new IOException(unknownReason);
    }
    if (!(state instanceof Issuer.Pending pending && pending.proof().equals(order.proof))) {
      order = cleanUp(order);
    }
    return switch (state) {
      case Issuer.Pending pending -> prove(account, order, pending);
      case Issuer.Ready unused -> {
        Order finalizing =
            save(order, null, requireNonNullElse(order.waitingSince, documents.now()));
        issuer.sign(account, order.url, order.key.pair(settings.keyType()));
        yield poll(finalizing, Duration.ZERO);
      }
      case Issuer.Processing(Duration pause) -> poll(order, pause);
      case Issuer.Valid(List<X509Certificate> chain) -> signed(order, chain);
      case Issuer.Invalid(String reason) -> throw giveUp(order, reason);
      case Issuer.Unknown(String reason) -> throw giveUp(order, reason);
    };
  }

  private KeyPair account() throws GeneralSecurityException {
    String name = accountName();
    Keys.Stored stored = documents.accounts.get(name);
    if (stored == null) {
      var unused =
          documents.accounts.create(
              // no effect if another node has just stored a key
              name, Keys.Stored.generate(KeyType.EC));
    } else if (stored.isMissing()) {
      documents.accounts.put(name, Keys.Stored.generate(KeyType.EC));
    }
    return requireNonNull(documents.accounts.get(name)).pair(KeyType.EC);
  }

  /// Searches the stored account keys for one that the CA knows. An account key is stored under a
  /// hash of the `eab-kid` setting. Once that setting has been removed, Relais can find the
  /// registered key only by asking the CA about each one.
  private Optional<KeyPair> adoptStoredAccount()
      throws IOException, GeneralSecurityException, InterruptedException {
    for (Keys.Stored stored : documents.accounts.all().values()) {
      if (!stored.isMissing() && issuer.hasAccount(stored.pair(KeyType.EC))) {
        documents.accounts.put(accountName(), stored);
        return Optional.of(stored.pair(KeyType.EC));
      }
    }
    return Optional.empty();
  }

  private String accountName() {
    return AcmeDocuments.idOf(settings.directory() + " " + settings.eabKid());
  }

  private Order order(KeyPair account, @Nullable Issued current)
      throws IOException, GeneralSecurityException, InterruptedException {
    Order stored = documents.orders.get(id);
    if (stored != null) {
      if (!stored.key.isMissing() && !hasPassed(AGE_MAX, stored.createdAt)) {
        return stored;
      }
      var unused = cleanUp(stored);
    }
    LOG.info(
        "Ordering a certificate for {} from {}",
        String.join(", ", settings.domains()),
        WebService.shown(settings.directory()));
    String url = issuer.create(account, current == null ? null : current.parse());
    var order =
        new Order(url, Keys.Stored.generate(settings.keyType()), documents.now(), null, null);
    documents.orders.put(id, order);
    return order;
  }

  private Result prove(KeyPair account, Order order, Issuer.Pending pending)
      throws IOException, InterruptedException {
    if (order.waitingSince != null) {
      if (hasPassed(VALIDATION_MAX, order.waitingSince)) {
        throw giveUp(order, "the CA has not validated a domain within an hour");
      }
      return poll(order, pending.pause());
    }
    Order withProof = save(cleanUp(order), pending.proof(), null);
    try {
      solver.present(pending.proof());
    } catch (IOException e) {
      var unused = cleanUp(withProof);
      throw e;
    }
    issuer.validate(account, pending.proof());
    return poll(save(order, pending.proof(), documents.now()), pending.pause());
  }

  /// Returns the delay until the next poll. The delay grows with the time that the order has
  /// already been waiting.
  private Waiting poll(Order order, Duration retryAfter) {
    Duration waited =
        Duration.between(requireNonNullElse(order.waitingSince, order.createdAt), documents.now());
    Duration backoff = Duration.ofSeconds(Math.clamp(waited.toSeconds() / 4, 1, POLL_SECONDS_MAX));
    return new Waiting(Collections.max(List.of(backoff, retryAfter)));
  }

  private Signed signed(Order order, List<X509Certificate> chain)
      throws IOException, GeneralSecurityException {
    String pem = Keys.pem(chain, order.key.pair(settings.keyType()).getPrivate());
    // Validate the certificate before it is stored. If a stored certificate were rejected by the
    // listeners, no node could start again.
    var text = new TlsFile(Path.of("the new certificate"), pem.getBytes(UTF_8));
    X509Certificate leaf = Identity.of(text, text, null).chain().getFirst();
    return new Signed(
        new Issued(pem, leaf.getNotBefore().toInstant(), leaf.getNotAfter().toInstant()),
        order.createdAt);
  }

  private IOException giveUp(Order order, String reason) throws InterruptedException {
    var unused = cleanUp(order);
    documents.orders.drop(id);
    return new IOException(reason);
  }

  private Order cleanUp(Order order) throws InterruptedException {
    Solver.Proof proof = order.proof;
    if (proof == null) {
      return order;
    }
    try {
      if (proof.type().equals(solver.type())) { // the configured challenge type may have changed
        solver.cleanUp(proof);
      }
    } catch (IOException e) {
      LOG.warn("The TXT record {} may be left over: {}", proof.name(), e.getMessage());
    }
    return save(order, null, null);
  }

  private Order save(Order order, Solver.@Nullable Proof proof, @Nullable Instant waitingSince) {
    var next = new Order(order.url, order.key, order.createdAt, proof, waitingSince);
    documents.orders.put(id, next);
    return next;
  }

  private boolean hasPassed(Duration time, Instant since) {
    return documents.now().isAfter(since.plus(time));
  }
}
