package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EvictionTest {
  private final HeapTables tables = new HeapTables();
  private final RecordedEffects effects = new RecordedEffects();
  private final State state = State.open(tables, effects, _ -> {});
  private final MountUsage usage = new MountUsage();

  @BeforeEach
  void count() {
    state.countFor(Map.of("t/", usage));
  }

  private long connect(String clientId, String filter) throws MalformedPacket {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, 60, 10, null, false);
    long epoch = ((Outcome.Claimed) state.apply(claim, 1)).epoch();
    var subscription =
        new StoredSubscription(SubscriptionFilter.parse(filter), 1, false, false, 2, 0);
    state.apply(new Command.Subscribe(clientId, epoch, List.of(subscription)), 1);
    return epoch;
  }

  private void leave(String clientId, long epoch, long sentBelow) {
    state.apply(
        new Command.LeaveSession(clientId, epoch, Command.Parting.GOODBYE, -1, sentBelow), 1);
  }

  private void publish(String topic, int count) {
    for (int i = 0; i < count; i++) {
      Message message = Message.of(topic, new byte[] {(byte) ('0' + i)}, 1, true);
      state.apply(new Command.Append(message, null, 0, 0, List.of(), 0), 1);
    }
  }

  private long queuedBytes(String clientId) {
    return requireNonNull(state.keptSession(clientId)).queuedBytes();
  }

  @Test
  void the_largest_offline_queue_of_the_tenant_loses_its_oldest_messages() throws MalformedPacket {
    leave("$tenant/t/a", connect("$tenant/t/a", "t/small"), 0);
    leave("$tenant/t/b", connect("$tenant/t/b", "t/large"), 0);
    leave("$tenant/tt/b", connect("$tenant/tt/b", "t/#"), 0);
    connect("$tenant/t/online", "t/#");
    publish("t/small", 2);
    publish("t/large", 4);

    Outcome outcome = state.apply(new Command.Evict("t/", queuedBytes("$tenant/t/b") / 2), 1);

    assertThat(outcome).isEqualTo(new Outcome.QueueDropped(2));
    assertThat(effects.dropped)
        .containsExactly("$tenant/t/b t/large=0 tenant-full", "$tenant/t/b t/large=1 tenant-full");
    assertThat(usage.offlineBytes())
        .isEqualTo(queuedBytes("$tenant/t/a") + queuedBytes("$tenant/t/b"));
  }

  @Test
  void eviction_keeps_sent_retained_and_named_queue_messages_even_after_a_restart()
      throws MalformedPacket {
    state.apply(new Command.OpenQueue(SubscriptionFilter.parse("$queue/q/t/#"), 1), 1);
    long epoch = connect("$tenant/t/a", "t/#");
    publish("t/x", 3);
    leave("$tenant/t/a", epoch, 1);
    state.commit(1);
    State restarted = State.open(tables, effects, _ -> {});

    restarted.apply(new Command.Evict("t/", Long.MAX_VALUE), 1);
    restarted.commit(1);

    assertThat(effects.dropped)
        .containsExactly("$tenant/t/a t/x=1 tenant-full", "$tenant/t/a t/x=2 tenant-full");
    assertThat(restarted.namedQueues()).extracting(KeptQueue::messages).containsExactly(3);
    assertThat(restarted.sizes().retainedMessages()).isEqualTo(1);
  }
}
