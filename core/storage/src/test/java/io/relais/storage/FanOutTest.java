package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.relais.storage.table.Cursor;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a small command that affects very many sessions or queue entries needs little memory.
class FanOutTest {
  private static final long NOW = 1_000_000;
  private static final int MEBIBYTE = 1 << 20;

  /// Tables that record the number of bytes read and the size of the largest write.
  private final class Measured implements Tables {
    private final Tables tables = new HeapTables();

    @Override
    public byte @Nullable [] get(byte[] key) {
      byte[] value = tables.get(key);
      readBytes += value == null ? 0 : value.length;
      return value;
    }

    @Override
    public void write(Writes writes, boolean sync) {
      largestWrite = Math.max(largestWrite, writes.length());
      tables.write(writes, sync);
      if (crashes) {
        throw new IllegalStateException("The process ends here");
      }
    }

    @Override
    public Cursor cursor(byte[] from, byte[] below) {
      return tables.cursor(from, below);
    }

    @Override
    public boolean isDurable() {
      return false;
    }

    @Override
    public long usableBytes() {
      return Long.MAX_VALUE;
    }

    @Override
    public void reclaim() {}

    @Override
    public void checkpoint(Path into) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private long readBytes;
  private int largestWrite;
  private int dropped;
  private long heldBytes;
  private long peakHeldBytes;
  private boolean crashes; // if set, the next write completes and then throws

  /// Simulates the memory use of the broker's [Effects] callbacks, which keep each new queue entry
  /// of a shared subscription in memory until the next flush.
  private final Effects effects =
      (Effects)
          Proxy.newProxyInstance(
              Effects.class.getClassLoader(),
              new Class<?>[] {Effects.class},
              (_, method, arguments) -> {
                switch (method.getName()) {
                  case "dropped" -> {
                    dropped++;
                    // Make isFull() return true, so that the store writes the changes of the
                    // half-finished command here.
                    heldBytes += crashes ? 5 * MEBIBYTE : 0;
                  }
                  case "offered" -> heldBytes += ((QueueEntry) arguments[1]).bytes();
                  case "flush" -> heldBytes = 0;
                  default -> {}
                }
                peakHeldBytes = Math.max(peakHeldBytes, heldBytes);
                return method.getName().equals("isFull") ? heldBytes > 4 * MEBIBYTE : null;
              });

  private final Tables tables = new Measured();
  private State state = State.open(tables, effects, _ -> {});

  private void limit(int queueMessages, long queueBytes) {
    state.apply(
        new Command.SetLimits(
            new StoreLimits(
                queueMessages,
                queueBytes,
                false,
                1,
                1,
                Long.MAX_VALUE / 2,
                10_000,
                Long.MAX_VALUE / 2)),
        NOW);
  }

  private long subscribe(String clientId, String filter) {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, 3_600, 1, null);
    long epoch = ((Outcome.Claimed) state.apply(claim, NOW)).epoch();
    var subscription = new StoredSubscription(Records.filter(filter), 1, false, false, 0, 0);
    state.apply(new Command.Subscribe(clientId, epoch, List.of(subscription)), NOW);
    return epoch;
  }

  private void subscribeAndLeave(int sessions) {
    for (int i = 0; i < sessions; i++) {
      long epoch = subscribe("c" + i, "t");
      state.apply(new Command.LeaveSession("c" + i, epoch, Command.Parting.GOODBYE, -1, 0), NOW);
    }
  }

  private void publish(int bytes) {
    state.apply(
        new Command.Append(Message.of("t", new byte[bytes], 1, false), null, 0, 0, List.of(), 0),
        NOW);
    state.commit(NOW);
    effects.flush();
  }

  @Test
  void full_queues_that_drop_the_same_large_message_read_it_only_once() {
    limit(10, Long.MAX_VALUE);
    subscribeAndLeave(1_250);
    for (int i = 0; i < 10; i++) {
      publish(i == 1 ? MEBIBYTE : 3);
    }
    readBytes = 0;

    publish(3);

    assertThat(dropped).isEqualTo(1_250);
    assertThat(readBytes).isLessThan(2 * MEBIBYTE);
  }

  @Test
  @Tag("release")
  void a_message_that_evicts_a_million_entries_is_written_in_parts() {
    limit(100_000, 200_000);
    subscribeAndLeave(1_000);
    for (int i = 0; i < 1_100; i++) {
      publish(3);
    }

    publish(199_000);

    assertThat(dropped).isGreaterThan(1_000_000);
    assertThat(largestWrite).isLessThan(17 * MEBIBYTE);
    assertThat(state.sizes().queuedMessages()).isEqualTo(1_101_000 - dropped);
  }

  @Test
  void acknowledgements_that_split_many_runs_are_written_in_parts() {
    limit(200_000, Long.MAX_VALUE);
    long epoch = subscribe("c", "t");
    Message message = Message.of("t", new byte[200], 1, false);
    for (int i = 0; i < 128_000; i++) {
      state.apply(new Command.Append(message, null, 0, 0, List.of(), 0), NOW);
    }
    state.commit(NOW);
    long[] onePerRun = LongStream.range(0, 2_000).map(run -> 64 * run + 32).toArray();

    state.apply(new Command.Acknowledge("c", epoch, onePerRun), NOW);
    state.commit(NOW);

    assertThat(largestWrite).isLessThan(17 * MEBIBYTE);
    assertThat(state.sizes().queuedMessages()).isEqualTo(126_000);
  }

  @Test
  void the_entries_of_a_dead_node_return_to_their_group_in_parts() {
    limit(100_000, Long.MAX_VALUE);
    List<String> members = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      members.add("c" + i);
      subscribe("c" + i, "$share/g/t");
    }
    SharedQueue group = state.durable().queues("t").getFirst();
    for (int i = 0; i < 40; i++) {
      publish(MEBIBYTE);
      var assignment = new Command.Assignment(group.queue.head(), members.get(i % 4), 0);
      state.apply(new Command.AssignShared(group.filter, group.queue.id, List.of(assignment)), NOW);
    }
    assertThat(group.queue.count()).isZero();

    state.apply(new Command.Disown("n1", 2, members), NOW);
    state.commit(NOW);

    assertThat(group.queue.count()).isEqualTo(40);
    assertThat(largestWrite).isLessThan(6 * MEBIBYTE);
    assertThat(peakHeldBytes).isLessThan(6 * MEBIBYTE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delayed message", "will", "delayed will"})
  void a_crash_within_a_split_command_loses_no_delayed_message_or_will(String kind) {
    limit(3, Long.MAX_VALUE);
    subscribeAndLeave(2);
    for (int i = 0; i < 3; i++) {
      publish(3);
    }
    long smallBytes = state.sizes().bytes() / 3;
    Message late = Message.of("t", new byte[1_000], 1, false);
    if (kind.equals("delayed message")) {
      state.apply(new Command.Delay(late, NOW + 1_000, null, 0, 0), NOW);
    } else {
      var will = new Command.StoredWill(late, kind.equals("will") ? 0 : 1, -1);
      state.apply(new Command.Claim("mortal", "n1", 1, false, true, 3_600, 1, will), NOW);
      state.apply(new Command.Disown("n1", 2, List.of("mortal")), NOW);
    }
    state.commit(NOW);
    long later = NOW + 1_800_000;

    crashes = true;
    assertThatIllegalStateException().isThrownBy(() -> fireDue(later));
    crashes = false;
    state = State.open(tables, effects, _ -> {});
    fireDue(later);
    state.commit(later);

    assertThat(state.sizes().queuedMessages()).isEqualTo(6);
    assertThat(state.sizes().bytes()).isEqualTo(2 * smallBytes + late.bytes());
  }

  private void fireDue(long millis) {
    state.due(millis, 10).forEach(due -> state.apply(new Command.Fire(due), millis));
  }
}
