package io.relais.features.acme;

import static java.util.Objects.requireNonNullElse;

import io.relais.node.config.AcmeConfiguration;
import io.relais.runtime.Threads;
import io.relais.runtime.WebService;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeLazyLoadingException;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JSON;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the requests of an [Issuer] to an ACME server.
///
/// Owner: the `relais-acme` thread.
final class Authority implements Issuer {
  private static final Logger LOG = LoggerFactory.getLogger(Authority.class);
  private static final Duration REQUEST_MAX = Duration.ofMinutes(1);

  private interface Request<T> {
    T run(AcmeSession acme) throws AcmeException, IOException;
  }

  private final AcmeConfiguration settings;
  private final SSLContext tls;
  private final Solver solver;

  // Caches of account URLs and of valid authorizations, which avoid repeated requests. A failed
  // request clears both, because the CA may have lost its data.
  private final Map<PublicKey, URL> accounts = new ConcurrentHashMap<>();
  private final Set<String> validated = ConcurrentHashMap.newKeySet();

  /// @param tls the TLS context for connections to the CA
  Authority(AcmeConfiguration settings, SSLContext tls, Solver solver) {
    this.settings = settings;
    this.tls = tls;
    this.solver = solver;
  }

  /// Runs a request on another thread with a timeout, because the library would wait forever for a
  /// response body.
  private <T> T send(Request<T> request) throws RequestFailedException, InterruptedException {
    try (var acme = new AcmeSession(settings.directory(), tls)) {
      var task = new FutureTask<>(() -> request.run(acme));
      Threads.light().name("relais-acme-request").start(task);
      try {
        return task.get(REQUEST_MAX.toSeconds(), TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        accounts.clear();
        validated.clear();
        if (e.getCause() instanceof AccountRequiredException required) {
          throw required;
        }
        throw new RequestFailedException(
            explain(requireNonNullElse(e.getCause(), e)), acme.pause());
      } finally {
        task.cancel(true);
      }
    }
  }

  @Override
  public String create(KeyPair account, @Nullable X509Certificate replaces)
      throws RequestFailedException, InterruptedException {
    accounts.clear();
    validated.clear();
    return send(acme -> newOrder(acme, login(acme, account), replaces).getLocation().toString());
  }

  /// Creates an order. An order that references the old certificate is exempt from Let's Encrypt's
  /// rate limits.
  private Order newOrder(AcmeSession acme, Login login, @Nullable X509Certificate replaces)
      throws AcmeException {
    if (replaces != null && acme.session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent()) {
      try {
        return login.newOrder().domains(settings.domains()).replaces(replaces).create();
      } catch (AcmeException | AcmeProtocolException e) {
        if (e instanceof AcmeException && !acme.isRefused()) {
          throw e;
        }
        LOG.debug("The order cannot reference the old certificate: {}", e.getMessage());
      }
    }
    return login.newOrder().domains(settings.domains()).create();
  }

  @Override
  public boolean hasAccount(KeyPair account) throws RequestFailedException, InterruptedException {
    return send(acme -> existingLogin(acme, account).isPresent());
  }

  @Override
  public OrderState inspect(KeyPair account, String url)
      throws RequestFailedException, InterruptedException {
    return send(acme -> state(acme, login(acme, account).bindOrder(URI.create(url).toURL())));
  }

  private OrderState state(AcmeSession acme, Order order) throws AcmeException, IOException {
    try {
      var unused = order.fetch();
    } catch (AcmeServerException e) {
      if (!isFinal(acme, e)) {
        throw e;
      }
      return new Unknown(explain(e));
    }
    Duration pause = acme.pause();
    return switch (order.getStatus()) {
      case READY -> new Ready();
      case PROCESSING -> new Processing(pause);
      case VALID -> new Valid(order.getCertificate().getCertificateChain());
      case PENDING -> open(acme, order).findFirst().orElse(new Processing(pause));
      case INVALID -> invalid(acme, order);
      default -> throw new IOException("the CA returned an unknown order status");
    };
  }

  private OrderState invalid(AcmeSession acme, Order order) {
    var refused = new Invalid("the CA refused the order: " + reason(order.getError()));
    try {
      return open(acme, order).filter(Invalid.class::isInstance).findFirst().orElse(refused);
    } catch (AcmeLazyLoadingException | AcmeProtocolException e) {
      LOG.debug("Cannot read the authorizations of an invalid order: {}", e.getMessage());
      return refused;
    }
  }

  /// Returns the state of each authorization that is not valid yet. They are sorted, because a CA
  /// may list them in any order.
  private Stream<OrderState> open(AcmeSession acme, Order order) {
    return order.getAuthorizations().stream()
        .sorted(Comparator.comparing(authorization -> authorization.getLocation().toString()))
        .filter(authorization -> !isValid(authorization))
        .map(authorization -> authorizationState(authorization, acme.pause()));
  }

  private boolean isValid(Authorization authorization) {
    String url = authorization.getLocation().toString();
    return validated.contains(url)
        || (authorization.getStatus() == Status.VALID && validated.add(url));
  }

  private OrderState authorizationState(Authorization authorization, Duration pause) {
    String domain = authorization.getIdentifier().getDomain();
    if (!settings.domains().contains(domain) && !settings.domains().contains("*." + domain)) {
      return new Invalid(
          "the CA asks to validate %s, which is not in acme.domains".formatted(domain));
    }
    Challenge challenge = authorization.<Challenge>findChallenge(solver.type()).orElse(null);
    if (challenge == null) {
      return new Invalid("the CA does not offer %s for %s".formatted(solver.type(), domain));
    }
    // Check the challenge's error too, because Caddy and step-ca leave the status pending after a
    // failure. Ignore the error while the challenge is still processing, because the CA will retry
    // it.
    if (authorization.getStatus() != Status.PENDING
        || (challenge.getError().isPresent() && challenge.getStatus() != Status.PROCESSING)) {
      return new Invalid(
          "the CA reports: %s; %s".formatted(reason(challenge.getError()), solver.advice(domain)));
    }
    String url = challenge.getLocation().toString();
    return new Pending(
        challenge instanceof Http01Challenge http
            ? new Solver.Proof(solver.type(), url, http.getToken(), http.getAuthorization())
            : new Solver.Proof(
                solver.type(),
                url,
                "_acme-challenge." + domain + ".",
                ((Dns01Challenge) challenge).getDigest()),
        pause);
  }

  @Override
  public void validate(KeyPair account, Solver.Proof proof)
      throws RequestFailedException, InterruptedException {
    var unused =
        send(
            acme -> {
              Challenge challenge =
                  login(acme, account).bindChallenge(URI.create(proof.challenge()).toURL());
              if (challenge.getStatus() == Status.PENDING) {
                challenge.trigger();
              }
              return challenge;
            });
  }

  @Override
  public void sign(KeyPair account, String url, KeyPair key)
      throws RequestFailedException, InterruptedException {
    var unused =
        send(
            acme -> {
              Order order = login(acme, account).bindOrder(URI.create(url).toURL());
              order.execute(key);
              return order;
            });
  }

  @Override
  public Advice advise(X509Certificate certificate)
      throws RequestFailedException, InterruptedException {
    return send(
        acme -> {
          URL base = acme.session.resourceUrlOptional(Resource.RENEWAL_INFO).orElse(null);
          Window window = base == null ? null : window(acme.session, base, certificate);
          return new Advice(window, acme.date(), acme.pause());
        });
  }

  private static Window window(Session session, URL base, X509Certificate certificate)
      throws AcmeException, IOException {
    String url =
        base.toString().replaceFirst("/?$", "/")
            + AcmeUtils.getRenewalUniqueIdentifier(certificate);
    try (Connection connection = session.connect()) {
      connection.sendRequest(URI.create(url).toURL(), session, null);
      JSON suggested = connection.readJsonResponse().get("suggestedWindow").asObject();
      var window = new Window(suggested.get("start").asInstant(), suggested.get("end").asInstant());
      if (!window.end().isAfter(window.start())) {
        throw new IOException("the CA suggests a renewal window that does not end after its start");
      }
      return window;
    }
  }

  private Login login(AcmeSession acme, KeyPair key) throws AcmeException, IOException {
    URL known = accounts.get(key.getPublic());
    if (known != null) {
      return acme.session.login(known, key);
    }
    // With external account binding, look for an existing account before registering. The binding
    // key may be valid only once, and only a new account needs it (RFC 8555, section 7.3.4).
    boolean isExternal =
        settings.eabKid() != null || acme.session.getMetadata().isExternalAccountRequired();
    Optional<Login> existing = isExternal ? existingLogin(acme, key) : Optional.empty();
    Login login = existing.isPresent() ? existing.get() : register(acme.session, key);
    accounts.put(key.getPublic(), login.getAccountLocation());
    return login;
  }

  private static Optional<Login> existingLogin(AcmeSession acme, KeyPair key) throws AcmeException {
    try {
      return Optional.of(
          new AccountBuilder().useKeyPair(key).onlyExisting().createLogin(acme.session));
    } catch (AcmeServerException e) {
      if (!isFinal(acme, e)) {
        throw e;
      }
      LOG.debug("The CA has no usable account for this key: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private Login register(Session session, KeyPair key)
      throws AcmeException, AccountRequiredException {
    AccountBuilder account = new AccountBuilder().useKeyPair(key).agreeToTermsOfService();
    if (settings.email() != null) {
      account.addEmail(settings.email());
    }
    if (settings.eabKid() != null) {
      // The library would choose the algorithm by key length, but all CAs accept HS256.
      account.withKeyIdentifier(settings.eabKid(), settings.eabHmacKey()).withMacAlgorithm("HS256");
    } else if (session.getMetadata().isExternalAccountRequired()) {
      throw new AccountRequiredException();
    }
    return account.createLogin(session);
  }

  /// Whether the same request would be refused again.
  private static boolean isFinal(AcmeSession acme, AcmeServerException refusal) {
    return acme.isRefused() && !refusal.getType().toString().endsWith(":badNonce");
  }

  private static String reason(Optional<Problem> problem) {
    return problem.map(Problem::toString).orElse("no reason given");
  }

  private String explain(Throwable failure) {
    return switch (failure) {
      case AcmeLazyLoadingException e when e.getCause() != null -> explain(e.getCause());
      case AcmeNetworkException e ->
          "cannot reach %s: %s%s"
              .formatted(
                  WebService.shown(settings.directory()),
                  WebService.problem(e.getCause()),
                  e.getCause() instanceof SSLException ? "; for a private CA, set acme.ca" : "");
      case AcmeServerException e -> "the CA reports: " + e.getProblem();
      case IOException e -> String.valueOf(e.getMessage());

      case TimeoutException unused -> "the CA did not respond within a minute";
      default ->
          "the server at acme.directory did not respond as expected: " + failure.getMessage();
    };
  }
}
