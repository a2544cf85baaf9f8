package io.relais.cluster.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.NodeRemovedException;
import io.relais.cluster.membership.RecoveryAdvice;
import io.relais.cluster.peer.Roster;
import io.relais.runtime.ManualClock;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartWatchTest {
  @Test
  void a_removed_node_exits_even_if_a_library_swallows_the_interrupt(@TempDir Path data) {
    var address = InetSocketAddress.createUnresolved("::1", 1);
    Roster roster = Roster.ofFounders(Map.of("a", address));
    var removed = new Membership(Membership.Phase.REMOVED, UUID.randomUUID(), "a", roster, "raft");
    var clock = new ManualClock();
    var never = new CountDownLatch(1);

    var watch =
        new StartWatch(
            new ClusterSettings(
                "a", address, address, roster, null, null, data, Duration.ZERO, 0, null),
            () ->
                new StartDiagnosis.Situation(
                    removed,
                    "",
                    null,
                    true,
                    Map.of(),
                    Map.of(),
                    1,
                    false,
                    new RecoveryAdvice.Copy("a", true, 1)),
            clock);

    try {
      for (int interrupt = 0; interrupt < 2; interrupt++) {
        assertThatThrownBy(() -> never.await(1, TimeUnit.MINUTES))
            .isInstanceOf(InterruptedException.class);
        clock.advance(Duration.ofSeconds(5));
      }
    } finally {
      assertThat(watch.end()).isInstanceOf(NodeRemovedException.class);
    }
  }
}
