package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MountUsageTest {
  @Test
  void incrementally_counted_usage_equals_a_full_recount() throws MalformedPacket {
    long peakBytes = 0;
    for (int seed = 0; seed < 20; seed++) {
      var random = new Random(seed);
      State state = State.open(new HeapTables(), new RecordedEffects(), _ -> {});
      var running = new MountUsage();
      state.countFor(Map.of("t/", running));
      for (int i = 0; i < 60; i++) {
        long now = 1_000_000 + 2_000L * i;
        RandomHistory.batch(random, state, now, i == 0)
            .forEach(command -> state.apply(command, now));
        state.commit(now);
        long counted = running.bytes();
        running = new MountUsage();
        state.countFor(Map.of("t/", running));
        assertThat(counted).as("seed %d, batch %d", seed, i).isEqualTo(running.bytes());
        peakBytes = Math.max(peakBytes, counted);
      }
    }
    assertThat(peakBytes).isGreaterThan(1_000);
  }

  @Test
  void a_will_counts_until_it_is_published_and_after_a_restart() {
    var tables = new HeapTables();
    State state = State.open(tables, new RecordedEffects(), _ -> {});
    String id = "$tenant/t/a";
    Message will = Message.of("t/status", new byte[500], 1, false);
    var stored = new Command.StoredWill(will, 30, -1);
    var claimed =
        (Outcome.Claimed)
            state.apply(new Command.Claim(id, "n1", 1, false, true, 60, 10, stored, false), 1);
    state.apply(new Command.LeaveSession(id, claimed.epoch(), Command.Parting.LOST, -1, 0), 2);
    state.commit(2);

    State restarted = State.open(tables, new RecordedEffects(), _ -> {});
    var usage = new MountUsage();
    restarted.countFor(Map.of("t/", usage));

    assertThat(usage.bytes()).isEqualTo(will.bytes()).isEqualTo(usage.willBytes(id));
    restarted.apply(new Command.Fire(new Command.Due.WillDue(id, claimed.epoch())), 30_002);
    assertThat(usage.bytes()).isZero();
  }

  @Test
  void usage_includes_the_connection_and_the_queue_of_a_session_until_it_ends()
      throws MalformedPacket {
    State state = State.open(new HeapTables(), new RecordedEffects(), _ -> {});
    var usage = new MountUsage();
    state.countFor(Map.of("t/", usage));
    String id = "$tenant/t/a";
    var claimed =
        (Outcome.Claimed)
            state.apply(new Command.Claim(id, "n2", 1, false, true, 60, 10, null, false), 1);
    state.apply(
        new Command.Subscribe(
            id,
            claimed.epoch(),
            List.of(
                new StoredSubscription(SubscriptionFilter.parse("t/#"), 1, false, false, 2, 0))),
        1);
    state.apply(
        new Command.Append(Message.of("t/x", new byte[500], 1, false), null, 0, 0, List.of(), 0),
        1);

    assertThat(usage.bytes())
        .isGreaterThan(500)
        .isEqualTo(requireNonNull(state.keptSession(id)).queuedBytes());
    assertThat(
            List.of(usage.sessions(), usage.connectedBesides("n1"), usage.connectedBesides("n2")))
        .containsExactly(1, 1, 0);
    state.apply(new Command.LeaveSession(id, claimed.epoch(), Command.Parting.GOODBYE, 0, 0), 2);
    assertThat(List.of((int) usage.bytes(), usage.sessions(), usage.connectedBesides("n1")))
        .containsOnly(0);
  }
}
