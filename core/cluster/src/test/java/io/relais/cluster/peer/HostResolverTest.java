package io.relais.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.ManualClock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HostResolverTest {
  private static final InetAddress FIRST = InetAddress.ofLiteral("192.0.2.1");
  private static final InetAddress SECOND = InetAddress.ofLiteral("192.0.2.2");

  private final ManualClock clock = new ManualClock();
  private final List<CompletableFuture<InetAddress>> lookups = new ArrayList<>();
  private Map<String, InetAddress> stored = Map.of();

  private HostResolver start() {
    return new HostResolver(
        _ -> {
          lookups.add(new CompletableFuture<>());
          return lookups.getLast();
        },
        stored,
        known -> stored = known,
        clock);
  }

  private HostResolver startWithKnownAddress() {
    HostResolver resolver = start();
    CompletableFuture<InetAddress> first = resolver.resolve("node-1");
    assertThat(first).isNotDone();
    lookups.getLast().complete(FIRST);
    assertThat(first).isCompletedWithValue(FIRST);
    clock.advance(Duration.ofSeconds(1));
    return resolver;
  }

  @Test
  void a_lookup_that_hangs_delays_nobody_and_is_not_repeated() {
    HostResolver resolver = startWithKnownAddress();
    for (int i = 0; i < 100; i++) {
      assertThat(resolver.resolve("node-1")).isCompletedWithValue(FIRST);
      clock.advance(Duration.ofMinutes(1));
    }
    assertThat(lookups).hasSize(2);
  }

  @Test
  void a_failed_lookup_keeps_the_address_and_a_later_one_replaces_it() {
    HostResolver resolver = startWithKnownAddress();
    assertThat(resolver.resolve("node-1")).isCompletedWithValue(FIRST);
    lookups.getLast().completeExceptionally(new UnknownHostException());
    clock.advance(Duration.ofSeconds(1));
    assertThat(resolver.resolve("node-1")).isCompletedWithValue(FIRST);

    lookups.getLast().complete(SECOND);

    assertThat(resolver.resolve("node-1")).isCompletedWithValue(SECOND);
  }

  @Test
  void the_next_start_knows_the_address_without_dns() {
    startWithKnownAddress();
    assertThat(start().resolve("node-1")).isCompletedWithValue(FIRST);
  }

  @Test
  void an_ip_address_needs_no_lookup() {
    assertThat(start().resolve("192.0.2.2")).isCompletedWithValue(SECOND);
    assertThat(start().resolve("::1")).isCompletedWithValue(InetAddress.ofLiteral("::1"));
    assertThat(lookups).isEmpty();
  }
}
