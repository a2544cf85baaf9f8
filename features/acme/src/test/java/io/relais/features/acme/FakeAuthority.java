package io.relais.features.acme;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.runtime.CertificateAuthority;
import io.relais.runtime.Clock;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// A fake ACME certificate authority with the order states of RFC 8555. It also implements
/// [Solver], so that challenge responses are handed directly to the fake CA instead of being
/// published.
final class FakeAuthority implements Issuer, Solver {
  /// A hook for injecting faults. It is called before each request with the request's name, such as
  /// `sign`. For some requests, it is called again after the request has taken effect, as in `after
  /// sign`.
  interface Fault {
    void at(String request) throws RequestFailedException, InterruptedException;
  }

  static final class Order {
    @Nullable Instant validatesAt;
    @Nullable Boolean isProven;
    @Nullable X509Certificate certificate;
    Instant signsAt = Instant.MAX;
  }

  final List<Duration> created = new ArrayList<>();
  final List<Duration> signed = new ArrayList<>();
  final List<X509Certificate> replaced = new ArrayList<>();
  final Map<String, Order> orders = new HashMap<>();
  final Set<PublicKey> accounts = new HashSet<>();
  final List<Proof> presented = new ArrayList<>();
  Fault fault = _ -> {};
  Function<X509Certificate, @Nullable Window> windows = _ -> null;
  Duration lifetime = Duration.ofDays(90);
  Duration delay = Duration.ZERO;
  Duration clockAhead = Duration.ZERO;
  boolean reachesUs = true;
  int requests;

  private final CertificateAuthority ca = new CertificateAuthority("Fake ACME server");
  private final Clock clock;
  private final Instant begin;

  FakeAuthority(Clock clock) {
    this.clock = clock;
    begin = clock.instant();
  }

  Instant now() {
    return clock.instant().plus(clockAhead);
  }

  private void on(String request) throws RequestFailedException, InterruptedException {
    requests++;
    fault.at(request);
  }

  @Override
  public String create(KeyPair account, @Nullable X509Certificate replaces)
      throws RequestFailedException, InterruptedException {
    created.add(Duration.between(begin, clock.instant()));
    on("create");
    accounts.add(account.getPublic());
    Optional.ofNullable(replaces).ifPresent(replaced::add);
    String url = "order-" + created.size();
    orders.put(url, new Order());
    fault.at("after create");
    return url;
  }

  @Override
  public boolean hasAccount(KeyPair account) throws RequestFailedException, InterruptedException {
    on("hasAccount");
    return accounts.contains(account.getPublic());
  }

  @Override
  public OrderState inspect(KeyPair account, String url)
      throws RequestFailedException, InterruptedException {
    on("inspect");
    Order order = orders.get(url);
    if (order == null) {
      return new Unknown("no such order");
    }
    var proof = new Proof(type(), url, "name", "value");
    if (order.validatesAt == null || now().isBefore(order.validatesAt)) {
      return new Pending(proof, Duration.ZERO);
    }
    order.isProven = requireNonNullElse(order.isProven, reachesUs && presented.contains(proof));
    if (order.certificate == null) {
      return order.isProven ? new Ready() : new Invalid("connection refused");
    }
    if (now().isBefore(order.signsAt)) {
      return new Processing(Duration.ZERO);
    }
    on("download");
    return new Valid(List.of(order.certificate));
  }

  @Override
  public void validate(KeyPair account, Proof proof)
      throws RequestFailedException, InterruptedException {
    on("validate");
    requireNonNull(orders.get(proof.challenge())).validatesAt = now().plus(delay);
    fault.at("after validate");
  }

  @Override
  public void sign(KeyPair account, String url, KeyPair key)
      throws RequestFailedException, InterruptedException {
    on("sign");
    signed.add(Duration.between(begin, clock.instant()));
    Order order = requireNonNull(orders.get(url));
    order.certificate =
        ca.issue(new X500Principal("CN=example.com"), key, now(), now().plus(lifetime))
            .certificate();
    order.signsAt = now().plus(delay);
    fault.at("after sign");
  }

  @Override
  public Advice advise(X509Certificate certificate)
      throws RequestFailedException, InterruptedException {
    on("advise");
    return new Advice(windows.apply(certificate), now(), Duration.ZERO);
  }

  @Override
  public String type() {
    return "dns-01";
  }

  @Override
  public void present(Proof proof) {
    presented.add(proof);
  }

  @Override
  public void cleanUp(Proof proof) {
    presented.remove(proof);
  }

  @Override
  public String advice(String domain) {
    return "";
  }
}
