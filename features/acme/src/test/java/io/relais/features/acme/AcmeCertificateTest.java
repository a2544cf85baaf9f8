package io.relais.features.acme;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.config.AcmeConfiguration;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.loader.Configured;
import io.relais.runtime.Clock;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("modules")
class AcmeCertificateTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final MemoryDocuments store = new MemoryDocuments();
  private final MemoryDocuments second = store.follower("n2");
  private final FakeAuthority ca = new FakeAuthority(store.clock);
  private Clock system = store.clock;
  private String key = "a";
  @TempDir private Path folder;

  private AcmeCertificate start(MemoryDocuments node, String keys) throws IOException {
    return new AcmeCertificate(
        new AcmeDocuments(node, node.secrets(key)),
        requireNonNull(Configured.load("acme", keys).configuration().acme()),
        Files.createDirectories(folder.resolve(node.node())),
        ca,
        ca,
        () -> Set.of("n1", "n2"),
        system);
  }

  private AcmeCertificate start(MemoryDocuments node) throws IOException {
    return start(node, "domains=example.com");
  }

  private String served(String node) throws IOException {
    return Files.readString(AcmeConfiguration.fileIn(folder.resolve(node)));
  }

  private void runSteps(int times, Duration interval, AcmeCertificate... nodes)
      throws InterruptedException {
    for (int i = 0; i < times; i++) {
      for (AcmeCertificate node : nodes) {
        node.step();
      }
      store.clock.advance(interval);
    }
  }

  private AcmeCertificate settled(AcmeCertificate node) throws InterruptedException {
    runSteps(5, SECOND, node);
    return node;
  }

  private void fail(String request, Duration pause) {
    ca.fault =
        at -> {
          if (at.equals(request)) {
            throw new Issuer.RequestFailedException("503", pause);
          }
        };
  }

  private Issuer.Window past() {
    return new Issuer.Window(ca.now().minus(HOUR), ca.now().minus(MINUTE));
  }

  @Test
  void nodes_share_one_certificate_and_renew_it_when_a_third_of_its_life_is_left()
      throws Exception {
    AcmeCertificate first = settled(start(store));
    String old = served("n1");

    runSteps(70 * 4, HOUR.multipliedBy(6), start(second), first);

    assertThat(ca.created).extracting(Duration::toDays).containsExactly(0L, 60L);
    assertThat(served("n1")).isEqualTo(served("n2")).isNotEqualTo(old);
    assertThat(ca.accounts).hasSize(1);
    assertThat(ca.replaced).hasSize(1);
    assertThat(first.problem()).isNull();
  }

  @Test
  void all_nodes_follow_the_retry_schedule_of_lets_encrypt() throws Exception {
    fail("create", Duration.ZERO);
    AcmeCertificate other = start(second);

    runSteps(3_000, MINUTE, start(store), other);

    assertThat(ca.created)
        .extracting(Duration::toMinutes)
        .containsExactly(0L, 1L, 11L, 111L, 1_551L, 2_991L);
    assertThat(other.problem())
        .startsWith(
            "no certificate for example.com: 503 (tried by n1; next attempt at 2026-01-04T01:51:00Z");
  }

  @Test
  void renewal_of_a_short_lived_certificate_is_retried_more_often() throws Exception {
    ca.lifetime = Duration.ofHours(12);
    AcmeCertificate node = settled(start(store));
    fail("create", Duration.ZERO);
    runSteps(11 * 60, MINUTE, node);
    ca.fault = _ -> {};
    runSteps(59, MINUTE, node);

    assertThat(ca.signed).hasSize(2);
  }

  @Test
  void a_rate_limit_survives_restarts_and_manual_renewal_requests() throws Exception {
    fail("create", Duration.ofDays(3));
    runSteps(1, HOUR, start(store));
    AcmeCertificate again = start(store);
    again.renewNow();

    assertThat(again.problem()).contains("503");
    runSteps(72, HOUR, again, start(second, "domains=example.com key-type=rsa"));
    assertThat(ca.created).extracting(Duration::toHours).containsExactly(0L, 72L);
  }

  @Test
  void a_restart_or_a_manual_renewal_ends_the_backoff_but_only_five_times() throws Exception {
    ca.reachesUs = false;
    settled(start(store));
    AcmeCertificate again = start(store);
    assertThat(again.problem()).isNull();
    settled(again).renewNow();
    settled(again);
    assertThat(ca.created).hasSize(3);

    for (int i = 0; i < 5; i++) {
      settled(start(store));
    }

    assertThat(ca.created).hasSize(5);
    assertThat(ca.presented).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "after create",
        "inspect",
        "validate",
        "after validate",
        "sign",
        "after sign",
        "download"
      })
  void another_node_resumes_the_order_of_a_dead_node(String request) throws Exception {
    ca.fault =
        at -> {
          if (at.equals(request)) {
            throw new InterruptedException();
          }
        };
    assertThatThrownBy(() -> settled(start(store))).isInstanceOf(InterruptedException.class);
    ca.fault = _ -> {};
    AcmeCertificate other = start(second);

    runSteps(9, MINUTE, other);
    assertThat(other.status().expiresAt()).isNull();
    runSteps(5, MINUTE, other);

    assertThat(other.status().expiresAt()).isNotNull();
    assertThat(ca.signed).hasSize(1);
    assertThat(ca.presented).isEmpty();
  }

  @Test
  void a_download_that_fails_for_six_days_costs_one_certificate() throws Exception {
    fail("download", Duration.ZERO);
    runSteps(6 * 24, HOUR, start(store));
    ca.fault = _ -> {};

    assertThat(settled(start(second)).status().expiresAt()).isNotNull();
    assertThat(ca.signed).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void a_week_of_faults_wastes_no_certificate(int seed) throws Exception {
    var random = new SplittableRandom(seed);
    ca.delay = Duration.ofMinutes(4);
    ca.fault =
        _ -> {
          store.isFull = random.nextInt(8) == 0;
          if (random.nextInt(3) == 0) {
            throw new Issuer.RequestFailedException("503", HOUR.multipliedBy(random.nextInt(3)));
          }
        };
    for (int restart = 0; restart < 14; restart++) {
      store.isFull = false;
      runSteps(24, MINUTE.multipliedBy(30), start(store), start(second));
    }
    ca.fault = _ -> {};
    AcmeCertificate node = start(second);
    runSteps(12, HOUR, node);

    assertThat(node.status().renewAt()).isNotNull();
    assertThat(ca.signed).hasSize(1);
    assertThat(ca.presented).isEmpty();
  }

  @Test
  void a_slow_ca_is_polled_with_few_requests() throws Exception {
    ca.delay = Duration.ofMinutes(40);
    AcmeCertificate node = start(store);

    runSteps(35 * 6, SECOND.multipliedBy(10), node);
    assertThat(node.problem()).contains("has been processing the order");
    runSteps(70 * 6, SECOND.multipliedBy(10), node);

    assertThat(node.status().expiresAt()).isNotNull();
    assertThat(ca.created).hasSize(1);
    assertThat(ca.requests).isLessThan(60);
  }

  @Test
  void an_order_that_the_ca_has_lost_is_replaced_but_not_immediately() throws Exception {
    AcmeCertificate node = start(store);
    node.step();
    ca.orders.clear();

    runSteps(120, MINUTE, node);

    assertThat(ca.created).extracting(Duration::toMinutes).containsExactly(0L, 112L);
    assertThat(node.problem()).isNull();
  }

  @Test
  void the_renewal_window_of_the_ca_applies_but_not_beyond_the_expiry() throws Exception {
    ca.windows =
        of -> {
          Instant start =
              of.getNotBefore().toInstant().plus(Duration.ofDays(ca.signed.size() == 1 ? 70 : 500));
          return new Issuer.Window(start, start.plus(HOUR));
        };

    runSteps(160 * 4, HOUR.multipliedBy(6), settled(start(store)));

    assertThat(ca.created).extracting(Duration::toDays).containsExactly(0L, 70L, 151L);
  }

  @Test
  void a_revoked_certificate_is_replaced_within_hours_but_not_in_a_loop() throws Exception {
    ca.clockAhead = Duration.ofMinutes(50);
    AcmeCertificate node = settled(start(store));
    ca.windows = _ -> past();

    runSteps(7 * 24, HOUR, node);

    assertThat(ca.created).extracting(Duration::toHours).containsExactly(0L, 7L, 43L, 113L);
  }

  @Test
  void without_renewal_information_the_default_schedule_applies_and_no_alarm_is_raised()
      throws Exception {
    fail("advise", Duration.ZERO);
    AcmeCertificate node = settled(start(store));

    assertThat(node.problem()).isNull();
    assertThat(node.status().renewAt()).isEqualTo("2026-03-02T00:00:01Z");
  }

  @Test
  void the_time_of_the_next_renewal_is_shown_as_calendar_time() throws Exception {
    fail("advise", Duration.ZERO);
    AcmeCertificate node = settled(start(store));

    store.clockOffset = Duration.ofHours(4);

    assertThat(node.status().renewAt()).isEqualTo("2026-03-02T04:00:01Z");
  }

  @ParameterizedTest
  @ValueSource(ints = {-300, 300})
  void a_wrong_ca_clock_does_not_change_the_renewal_time(int days) throws Exception {
    ca.clockAhead = Duration.ofDays(days);
    AcmeCertificate node = settled(start(store));

    runSteps(70, Duration.ofDays(1), node);

    assertThat(ca.created).extracting(Duration::toDays).containsExactly(0L, 60L);
    assertThat(node.problem()).contains("check the clock");
  }

  @Test
  void the_clock_of_one_node_triggers_a_renewal_only_if_the_ca_clock_agrees() throws Exception {
    settled(start(store));
    var ahead = new ManualClock();
    ahead.advance(Duration.ofDays(80));
    system = ahead;
    AcmeCertificate node = settled(start(second));
    assertThat(ca.signed).hasSize(1);

    ca.clockAhead = Duration.ofDays(80);
    runSteps(48, HOUR, node);

    assertThat(ca.signed).hasSize(2);
  }

  @Test
  void the_old_certificate_is_served_while_there_is_no_new_one() throws Exception {
    AcmeCertificate node = settled(start(store));
    String old = served("n1");
    fail("create", Duration.ZERO);

    runSteps(2, Duration.ofDays(61), node);
    runSteps(1, SECOND, start(store, "domains=example.org"));

    assertThat(node.problem()).contains("expired at 2026-04-01");
    assertThat(served("n1")).isEqualTo(old);
  }

  @Test
  void a_replaced_key_is_dropped_once_no_node_uses_it() throws Exception {
    AcmeCertificate other = settled(start(second));
    String leaked = served("n2");
    String rsa = "domains=example.com key-type=rsa";
    runSteps(10, SECOND, start(store, rsa), other);
    assertThat(ca.signed).hasSize(2);

    settled(start(second, rsa));
    AcmeCertificate back = start(second);

    assertThat(served("n2")).isNotEqualTo(leaked);
    settled(back);
    assertThat(ca.signed).hasSize(3);
  }

  @Test
  void an_operator_gets_new_keys_within_the_limit() throws Exception {
    AcmeCertificate node = settled(start(store));
    Set<String> all = new HashSet<>(Set.of(served("n1")));
    for (int i = 0; i < 4; i++) {
      node.renewNow();
      node.renewNow();
      settled(node);
      all.add(served("n1"));
    }

    assertThat(all).hasSize(5).hasSameSizeAs(ca.signed);
    assertThatThrownBy(node::renewNow).hasMessageContaining("try again at 2026-01-02T10");
  }

  @Test
  void private_keys_are_encrypted_and_a_restore_that_cannot_decrypt_them_orders_again()
      throws Exception {
    AcmeCertificate node = settled(start(store));
    node.renewNow();
    node.step();
    for (String collection : List.of("acme-accounts", "acme-orders", "acme-certificates")) {
      assertThat(store.texts(collection).values())
          .singleElement()
          .asString()
          .containsPattern("\"(pem|privateKey)\":\"\\$aes-gcm");
    }
    key = "b";

    assertThat(settled(start(second)).status().renewAt()).isNotNull();
    assertThat(ca.accounts).hasSize(2);
  }

  @Test
  void nothing_is_ordered_that_cannot_be_stored() throws Exception {
    AcmeCertificate node = start(store);
    store.hasQuorum = false;
    node.step();
    store.hasQuorum = true;
    store.isFull = true;
    node.step();

    assertThat(ca.created).isEmpty();
    assertThat(node.problem()).contains("cannot store it");
    assertThat(served("n1")).contains("BEGIN CERTIFICATE");
  }

  @Test
  void a_signed_order_is_kept_even_if_the_ca_cannot_find_it_for_hours() throws Exception {
    AcmeCertificate node = start(store);
    runSteps(2, SECOND, node);
    var orders = Map.copyOf(ca.orders);
    ca.orders.clear();
    runSteps(5, HOUR, node);
    ca.orders.putAll(orders);

    assertThat(settled(start(store)).status().renewAt()).isNotNull();
    assertThat(ca.signed).hasSize(1);
  }
}
