package io.relais.features.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.formats.tls.Identity;
import io.relais.formats.tls.TlsFile;
import io.relais.node.feature.MemoryDocuments;
import io.relais.server.config.AcmeConfiguration;
import io.relais.server.config.Configured;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.toolbox.JSON;

class AcmeCertificateTest implements Issuer {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final MemoryDocuments store = new MemoryDocuments();
  private final Instant begin = store.clock.instant();
  private final List<Duration> orders = new ArrayList<>();
  private final Set<PublicKey> accounts = new HashSet<>();
  private @Nullable Exception failure;
  private Duration age = Duration.ZERO;
  @TempDir private Path folder;

  @Override
  public Duration timeout() {
    return Duration.ofMinutes(10);
  }

  /// Its certificates last 365 days.
  @Override
  public Identity order(KeyPair account) throws ExecutionException, InterruptedException {
    orders.add(Duration.between(begin, store.clock.instant()));
    accounts.add(account.getPublic());
    if (failure instanceof InterruptedException stop) {
      throw stop;
    }
    if (failure != null) {
      throw new ExecutionException(failure);
    }
    try {
      var pem =
          new TlsFile(folder, Keys.placeholder(store.clock.instant().minus(age)).getBytes(UTF_8));
      return Identity.of(pem, pem, null);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public String explain(Throwable cause) {
    return String.valueOf(cause.getMessage());
  }

  private AcmeCertificate start(MemoryDocuments node, String domains) throws IOException {
    var keys = requireNonNull(Configured.load("acme", "domains=" + domains).configuration().acme());
    return new AcmeCertificate(
        node, keys, Files.createDirectories(folder.resolve(node.node())), this, store.clock);
  }

  private AcmeCertificate start() throws IOException {
    return start(store, "example.com");
  }

  private String served(String node) throws IOException {
    return Files.readString(AcmeConfiguration.fileIn(folder.resolve(node)));
  }

  private void pass(int times, Duration each, AcmeCertificate... nodes)
      throws InterruptedException {
    for (int i = 0; i < times; i++) {
      for (AcmeCertificate node : nodes) {
        node.step();
      }
      store.clock.advance(each);
    }
  }

  @Test
  void nodes_share_one_certificate_and_renew_it_when_a_third_of_its_life_is_left()
      throws Exception {
    AcmeCertificate first = start();
    AcmeCertificate second = start(store.follower("n2"), "example.com");
    pass(244, Duration.ofDays(1), first, second);
    String old = served("n1");
    pass(10, Duration.ofDays(1), second, first);
    assertThat(orders).extracting(Duration::toDays).containsExactly(0L, 244L);
    assertThat(served("n1")).isEqualTo(served("n2")).isNotEqualTo(old);
    assertThat(accounts).hasSize(1);
    assertThat(first.problem()).isNull();
  }

  @Test
  void all_nodes_pause_longer_after_each_failure() throws Exception {
    failure = new IOException("503");
    AcmeCertificate second = start(store.follower("n2"), "example.com");
    pass(200, MINUTE, start(), second);
    assertThat(orders)
        .extracting(Duration::toMinutes)
        .containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 127L, 191L);
    assertThat(second.problem())
        .startsWith(
            "no certificate for example.com: 503 (tried by n1; next attempt at 2026-01-01T04:15:00Z");
  }

  @Test
  void a_rate_limit_is_waited_for() throws Exception {
    var problem =
        new Problem(
            JSON.parse("{\"detail\": \"too many\"}"), URI.create("https://example.com").toURL());
    failure = new AcmeRateLimitedException(problem, begin.plus(Duration.ofDays(3)), null);
    pass(73, Duration.ofHours(1), start());
    assertThat(orders).extracting(Duration::toHours).containsExactly(0L, 72L);
  }

  @Test
  void a_restart_ends_the_pause_and_the_old_problem() throws Exception {
    failure = new IOException("503");
    start().step();
    AcmeCertificate again = start();
    assertThat(again.problem()).isNull();
    again.step();
    assertThat(orders).containsExactly(Duration.ZERO, Duration.ZERO);
  }

  @Test
  void another_node_takes_over_when_the_order_of_a_stopped_one_times_out() throws Exception {
    failure = new InterruptedException();
    assertThatThrownBy(start()::step).isSameAs(failure);
    failure = null;
    pass(30, MINUTE, start(store.follower("n2"), "example.com"));
    assertThat(orders).containsExactly(Duration.ZERO, timeout());
  }

  @Test
  void the_old_certificate_is_served_while_there_is_no_new_one() throws Exception {
    AcmeCertificate node = start();
    pass(1, Duration.ofDays(300), node);
    String old = served("n1");
    failure = new IOException("503");
    node.step();
    assertThat(node.problem()).contains("expires at 2027-01-01");
    pass(1, Duration.ofDays(66), start(store, "example.org"));
    assertThat(node.problem()).contains("expired at");
    assertThat(served("n1")).isEqualTo(old);
  }

  @Test
  void a_wrong_clock_does_not_order_in_a_loop() throws Exception {
    age = Duration.ofDays(300);
    AcmeCertificate node = start();
    pass(59, Duration.ofSeconds(1), node);
    assertThat(orders).hasSize(1);
    assertThat(node.problem()).contains("check the clock");
  }

  @Test
  void nothing_is_ordered_that_cannot_be_stored() throws Exception {
    AcmeCertificate node = start();
    store.hasQuorum = false;
    node.step();
    store.hasQuorum = true;
    store.isFull = true;
    node.step();
    assertThat(orders).isEmpty();
    assertThat(node.problem()).contains("cannot store it");
    assertThat(served("n1")).contains("BEGIN CERTIFICATE");
  }
}
