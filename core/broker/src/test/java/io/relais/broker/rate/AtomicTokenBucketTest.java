package io.relais.broker.rate;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Client;
import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.settings.RatesConfiguration;
import io.relais.protocol.ProtocolVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AtomicTokenBucketTest {
  private static final long NOW = 1_000_000;

  @Test
  void the_first_second_after_an_idle_period_allows_twice_the_rate() {
    var rate = new AtomicTokenBucket(10, 0, null);

    int first = 0;
    for (long now = NOW; now < NOW + 1_000; now++) {
      first += rate.tryConsume(now) ? 1 : 0;
    }
    int second = 0;
    for (long now = NOW + 1_000; now < NOW + 2_000; now++) {
      second += rate.tryConsume(now) ? 1 : 0;
    }

    assertThat(first).isBetween(19, 20);
    assertThat(second).isBetween(10, 11);
  }

  @Test
  void a_refused_request_consumes_no_tokens() {
    var rate = new AtomicTokenBucket(1, 0, null);
    assertThat(rate.tryConsume(NOW)).isTrue();

    for (int i = 0; i < 1_000; i++) {
      assertThat(rate.tryConsume(NOW + 500)).isFalse();
    }

    assertThat(rate.tryConsume(NOW + 1_000)).isTrue();
  }

  @Test
  void a_charge_above_the_rate_results_in_a_wait() {
    var rate = new AtomicTokenBucket(1_000, 0, null);

    assertThat(rate.charge(1_000, 0, NOW)).isZero();
    assertThat(rate.charge(5_000, 0, NOW)).isEqualTo(TimeUnit.SECONDS.toNanos(5));

    assertThat(rate.debtNanos(NOW + 4_000)).isEqualTo(TimeUnit.SECONDS.toNanos(1));
    assertThat(rate.debtNanos(NOW + 5_000)).isZero();
    assertThat(rate.isFull(NOW + 5_000)).isFalse();
    assertThat(rate.isFull(NOW + 6_000)).isTrue();
  }

  @Test
  void loops_that_share_a_rate_stay_within_it_in_total() throws InterruptedException {
    int loops = 4;
    var rate = new AtomicTokenBucket(100_000, loops, null);
    var taken = new AtomicLong();
    var done = new CountDownLatch(loops);
    for (int i = 0; i < loops; i++) {
      int loop = i;
      Thread.ofPlatform()
          .start(
              () -> {
                long mine = 0;
                while (rate.charge(1, loop, NOW) == 0) {
                  mine++;
                }
                taken.addAndGet(mine);
                done.countDown();
              });
    }

    assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    assertThat(taken.get()).isBetween(100_000L - loops * 101L, 100_000L);
  }

  @Test
  void an_allowance_is_evicted_when_it_is_unused_and_fully_refilled() {
    var all = new Allowances(new RateConfiguration(5, 1, 0, 0), 1, 100, false);
    Allowance used = requireNonNull(all.use("a", NOW));
    assertThat(all.mayConnect("b", NOW)).isTrue();

    all.use("c", NOW + 2_000);
    assertThat(all.size()).isEqualTo(2);
    all.release("a", used, NOW + 2_000);
    all.use("d", NOW + 4_000);

    assertThat(all.size()).isEqualTo(2);
    assertThat(all.use("c", NOW + 4_000)).isNotNull();
  }

  @Test
  void an_overdrawn_allowance_is_kept_for_a_client_that_reconnects() {
    var all = new Allowances(new RateConfiguration(0, 1, 0, 0), 1, 100, false);
    Allowance used = requireNonNull(all.use("a", NOW));
    requireNonNull(used.messages).charge(60, 0, NOW);
    all.release("a", used, NOW);

    all.use("b", NOW + 30_000);

    assertThat(all.use("a", NOW + 30_000)).isSameAs(used);
  }

  @Test
  void names_above_the_limit_share_one_allowance() {
    var all = new Allowances(new RateConfiguration(1, 0, 0, 0), 1, 10, false);
    for (int i = 0; i < 10; i++) {
      assertThat(all.mayConnect("name" + i, NOW)).isTrue();
    }

    assertThat(all.mayConnect("x", NOW)).isTrue();
    assertThat(all.mayConnect("y", NOW)).isFalse();
    assertThat(all.size()).isEqualTo(10);
  }

  @Test
  void a_refused_address_does_not_consume_the_rate_of_its_listener() throws Exception {
    var onePerSecond = new RateConfiguration(1, 0, 0, 0);
    var rates =
        new Rates(
            new RatesConfiguration(
                RateConfiguration.OFF,
                RateConfiguration.OFF,
                onePerSecond,
                new RateConfiguration(2, 0, 0, 0)),
            1,
            100,
            false);
    Client flooding = client("2001:db8::1");

    assertThat(rates.exceededBeforeLogin(flooding, NOW)).isNull();
    for (int i = 0; i < 10; i++) {
      assertThat(rates.exceededBeforeLogin(client("2001:db8::ffff:" + i), NOW))
          .isEqualTo("address");
    }

    assertThat(rates.exceededBeforeLogin(client("192.0.2.1"), NOW)).isNull();
    assertThat(rates.exceededBeforeLogin(client("192.0.2.2"), NOW)).isEqualTo("listener");
  }

  private static Client client(String address) throws Exception {
    return new Client(
        "c",
        null,
        ProtocolVersion.MQTT_5,
        new InetSocketAddress(InetAddress.getByName(address), 1),
        null,
        "tcp",
        true);
  }
}
