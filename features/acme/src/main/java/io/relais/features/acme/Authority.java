package io.relais.features.acme;

import io.relais.broker.control.ApiException;
import io.relais.formats.tls.Identity;
import io.relais.runtime.WebService;
import io.relais.server.config.AcmeConfiguration;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeLazyLoadingException;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Orders certificates from an ACME server.
///
/// @param tls for the connections to it
/// @param threads run the orders, so that one that hangs can be given up
record Authority(AcmeConfiguration settings, SSLContext tls, Solver solver, ExecutorService threads)
    implements Issuer {
  private static final Logger LOG = LoggerFactory.getLogger(Authority.class);
  private static final Duration STEP_MAX = Duration.ofMinutes(3);

  @Override
  public Duration timeout() {
    Duration each = STEP_MAX.multipliedBy(2).plus(settings.dnsWait());
    return each.multipliedBy(settings.domains().size()).plus(STEP_MAX);
  }

  @Override
  public Identity order(KeyPair account)
      throws ExecutionException, TimeoutException, InterruptedException {
    Future<Identity> order = threads.submit(() -> run(account));
    try {
      return order.get(timeout().toSeconds(), TimeUnit.SECONDS);
    } finally {
      order.cancel(true);
    }
  }

  private Identity run(KeyPair account)
      throws AcmeException, GeneralSecurityException, IOException, InterruptedException {
    var session =
        new Session(
            URI.create(settings.directory()),
            new GenericAcmeProvider() {
              @Override
              public HttpClient createHttpClient(NetworkSettings network) {
                return WebService.client(network.getTimeout(), tls).build();
              }
            });
    try {
      Order order = login(session, account).newOrder().domains(settings.domains()).create();
      for (Authorization one : order.getAuthorizations()) {
        if (one.getStatus() != Status.VALID) {
          authorize(one);
        }
      }
      KeyPair pair = Keys.generate(settings.keyType());
      if (order.waitUntilReady(STEP_MAX) == Status.READY) {
        order.execute(pair);
      }
      if (order.waitForCompletion(STEP_MAX) != Status.VALID) {
        throw new IOException("the authority refused the order: " + reason(order.getError()));
      }
      return new Identity(pair.getPrivate(), order.getCertificate().getCertificateChain());
    } finally {
      session.getHttpClient().shutdownNow();
    }
  }

  private Login login(Session session, KeyPair key) throws AcmeException, IOException {
    AccountBuilder account = new AccountBuilder().useKeyPair(key).agreeToTermsOfService();
    if (settings.email() != null) {
      account.addEmail(settings.email());
    }
    if (settings.eabKid() != null) {
      // The library would choose by the length of the key, but all authorities take this one.
      account.withKeyIdentifier(settings.eabKid(), settings.eabHmacKey()).withMacAlgorithm("HS256");
    } else if (session.getMetadata().isExternalAccountRequired()) {
      throw new IOException("this authority needs acme.eab-kid and acme.eab-hmac-key");
    }
    return account.createLogin(session);
  }

  private void authorize(Authorization authorization)
      throws AcmeException, IOException, InterruptedException {
    String domain = authorization.getIdentifier().getDomain();
    if (!settings.domains().contains(domain) && !settings.domains().contains("*." + domain)) {
      throw new IOException(
          "the authority asks for %s, which is not in acme.domains".formatted(domain));
    }
    Challenge challenge =
        authorization
            .<Challenge>findChallenge(solver.type())
            .orElseThrow(
                () ->
                    new IOException(
                        "the authority offers no %s for %s".formatted(solver.type(), domain)));
    try {
      solver.present(domain, challenge);
      challenge.trigger();
      if (authorization.waitForCompletion(STEP_MAX) != Status.VALID) {
        var error =
            authorization.<Challenge>findChallenge(solver.type()).flatMap(Challenge::getError);
        throw new IOException(
            "the authority says: %s; %s".formatted(reason(error), solver.advice(domain)));
      }
    } finally {
      try {
        solver.cleanUp(domain, challenge);
      } catch (IOException e) {
        LOG.warn("The TXT record _acme-challenge.{} may be left over: {}", domain, e.getMessage());
      }
    }
  }

  private static String reason(Optional<Problem> problem) {
    return problem.map(Problem::toString).orElse("no reason given");
  }

  @Override
  public String explain(Throwable failure) {
    return switch (failure) {
      case AcmeLazyLoadingException e when e.getCause() != null -> explain(e.getCause());
      case AcmeNetworkException e ->
          "cannot reach %s: %s%s"
              .formatted(
                  WebService.shown(settings.directory()),
                  WebService.problem(e.getCause()),
                  e.getCause() instanceof SSLException
                      ? "; a private authority needs acme.ca"
                      : "");
      case AcmeServerException e -> "the authority says: " + e.getProblem();
      case IOException e -> String.valueOf(e.getMessage());
      case ApiException e -> "the store says: " + e.getMessage();
      case TimeoutException _ ->
          "the order took more than %d minutes".formatted(timeout().toMinutes());
      default -> "the server at acme.directory did not answer as expected: " + failure.getMessage();
    };
  }
}
