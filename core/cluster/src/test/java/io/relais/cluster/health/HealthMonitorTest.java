package io.relais.cluster.health;

import static io.relais.cluster.TestPresence.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.TestPresence;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.Majority;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.ManualClock;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
  private static final Set<String> VOTERS = Set.of("n1", "n2", "n3");

  private final ManualClock clock = new ManualClock();
  private final Presence local = healthy("n1");
  private final InetSocketAddress address = TestPresence.address("n1");
  private final ClusterSettings settings =
      new ClusterSettings(
          "n1",
          address,
          address,
          local.roster(),
          null,
          null,
          Path.of("data"),
          Duration.ZERO,
          0,
          null);
  private Membership stored =
      new Membership(
          Membership.Phase.MEMBER, TestPresence.CLUSTER, "n1", local.roster(), Presence.OWN_LOG);
  private final HealthMonitor monitor =
      new HealthMonitor(
          settings.data(),
          new KnownMembers(settings, stored, next -> stored = next, _ -> {}),
          clock);

  HealthMonitorTest() throws IOException {}

  private void stepTwice(
      @Nullable String original, @Nullable StoreException damage, Presence... others)
      throws IOException {
    for (int i = 0; i < 2; i++) {
      monitor.step(local, Majority.of(local, List.of(others)), VOTERS, original, damage);
      clock.advance(HealthMonitor.REMOVAL_GRACE_PERIOD);
    }
  }

  @Test
  void a_damaged_node_serves_until_the_others_can_do_without_it() throws IOException {
    StoreException damage = StoreException.damage("9.sst", null);
    stepTwice(null, damage, healthy("n2"));
    assertThat(stored.phase()).isEqualTo(Membership.Phase.MEMBER);

    assertThatThrownBy(() -> stepTwice(null, damage, healthy("n2"), healthy("n3")))
        .hasMessageContainingAll("The store is damaged", "9.sst");
    assertThat(stored.phase()).isEqualTo(Membership.Phase.DIFFERING);
  }

  @Test
  void a_read_error_stops_the_node_but_does_not_mark_its_data() {
    StoreException error = StoreException.readError("9.sst", null);

    assertThatThrownBy(() -> stepTwice(null, error, healthy("n2"), healthy("n3")))
        .hasMessageContainingAll("9.sst", "verifies its data");

    assertThat(stored.phase()).isEqualTo(Membership.Phase.MEMBER);
  }

  @Test
  void a_node_whose_log_stays_closed_stops_with_the_cause() throws IOException {
    monitor.onLog("Input/output error");
    stepTwice(null, null);

    clock.advance(HealthMonitor.CLOSED_LOG_GRACE_PERIOD);
    monitor.onLog("Input/output error");

    assertThatThrownBy(() -> stepTwice(null, null)).hasMessage("Input/output error");
  }

  @Test
  void a_clone_stops_and_never_starts_again() {
    assertThatThrownBy(() -> stepTwice("host:7881", null))
        .hasMessageContaining("is still running at host:7881");
    assertThatThrownBy(() -> stored.check(settings)).hasMessageContaining("is a copy");
  }
}
