package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Writes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests [EntryRecords] and [EntryCursor] through the [Queues] that use them.
class EntryRecordsTest {
  /// One queue, and a model with the payload size of each of its entries.
  private static final class Fixture {
    final WatchedTables tables = new WatchedTables(new HeapTables());
    final Progress progress = new Progress();
    final TreeMap<Long, Integer> model = new TreeMap<>();
    final Set<ByteBuffer> keys = new HashSet<>();
    int changes; // the puts and deletions in the table of entries
    @Nullable String publisher;
    Batch batch;
    MessagePool pool;
    Queues queues;
    Queue queue;

    Fixture() {
      tables.beforeWrite = this::checkEachKeyIsWrittenOnce;
      restart();
    }

    /// RocksDB could bring an entry back if its key was written twice before `deleteOnce`.
    private void checkEachKeyIsWrittenOnce(Writes writes) {
      var records = new ByteReader(writes.toByteArray(), Writes.HEADER);
      while (!records.isAtEnd()) {
        boolean isPut = records.u1() == Writes.PUT;
        var key = ByteBuffer.wrap(records.sized());
        records.skip(isPut ? records.variableInt() : 0);
        if (key.get(0) == Keys.ENTRY) {
          changes++;
          assertThat(isPut ? keys.add(key) : keys.remove(key)).isTrue();
        }
      }
    }

    void restart() {
      batch = new Batch(tables);
      pool = new MessagePool(batch, progress, new Usage(batch));
      queues = new Queues(batch, progress, pool);
      var restoration = new Restoration(tables, restored -> {});
      queue = queues.restore(restoration, model.size()).getOrDefault(1L, new Queue(1));
      queue.beginReading(new QueueCaches(1 << 20));
    }

    void append(int count, int payloadBytes, boolean isPooled) {
      for (int i = 0; i < count; i++) {
        long sequence = queue.next();
        String topic = "t/" + sequence;
        var message =
            new Message(
                topic,
                topic.getBytes(StandardCharsets.UTF_8),
                new byte[payloadBytes],
                new byte[0],
                1,
                false,
                0,
                publisher);
        var entry = new QueueEntry(sequence, message, 1, false, QueueEntry.NO_IDS, false);
        queues.append(queue, entry, isPooled ? pool.add(message) : 0);
        model.put(sequence, payloadBytes);
      }
    }

    void putInFront(long sequence) {
      var message = Message.of("t/" + sequence, new byte[1], 1, false);
      queues.add(queue, new QueueEntry(sequence, message, 1, false, QueueEntry.NO_IDS, false), 0);
      model.put(sequence, 1);
    }

    void takePage(int count) {
      queues.makeVisible(queue);
      for (QueueEntry read : queues.read(queue, 0, count, Long.MAX_VALUE)) {
        Queues.Taken taken = requireNonNull(queues.take(queue, read));
        assertRemoved(taken.entry(), model.firstKey());
        pool.release(taken.pooledId(), taken.entry().message().bytes());
      }
    }

    void remove(long sequence) {
      assertThat(queues.remove(queue, sequence)).isEqualTo(model.remove(sequence) != null);
    }

    void acknowledge(int count) {
      for (int i = 0; i < count && !model.isEmpty(); i++) {
        remove(model.firstKey());
      }
    }

    void assertRemoved(@Nullable QueueEntry entry, @Nullable Long sequence) {
      assertThat(entry == null ? null : describe(entry))
          .isEqualTo(sequence == null ? null : describe(sequence));
      if (sequence != null) {
        model.remove(sequence);
      }
    }

    void commit() {
      pool.flush();
      queues.flush();
      batch.write(false, new long[Writes.HEAD_NUMBERS]);
      pool.trim();
    }

    void checkRead(long from, int count) {
      assertThat(queues.read(queue, from, count, Long.MAX_VALUE).stream().map(Fixture::describe))
          .containsExactlyElementsOf(
              model.tailMap(from).keySet().stream().limit(count).map(this::describe).toList());
    }

    static String describe(QueueEntry entry) {
      Message message = entry.message();
      return entry.sequence() + " " + message.topic() + " " + message.payload().length;
    }

    String describe(long sequence) {
      return sequence + " t/" + sequence + " " + model.get(sequence);
    }

    /// The sequences that `store check` and `store export` see.
    List<Long> stored() {
      List<Long> sequences = new ArrayList<>();
      try (EntryCursor cursor = EntryCursor.of(tables)) {
        for (; cursor.isValid(); cursor.next()) {
          sequences.add(new ByteReader(cursor.key(), 9).u8());
        }
      }
      return sequences;
    }
  }

  private final Fixture store = new Fixture();

  @Test
  void a_queue_matches_its_model_whatever_runs_it_has() {
    for (int seed = 0; seed < 300; seed++) {
      try {
        var random = new Random(seed);
        var fixture = new Fixture();
        for (int step = 0; step < 80; step++) {
          change(fixture, random);
        }
        endAndSweep(fixture);
      } catch (AssertionError | StoreException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void change(Fixture store, Random random) {
    Queue queue = store.queue;
    long any = random.nextLong(Math.max(0, queue.head() - 2), queue.next() + 2);
    int count = 1 + random.nextInt(random.nextBoolean() ? 5 : 100);
    switch (random.nextInt(16)) {
      case 0, 1, 2 -> store.append(count, random.nextInt(600), random.nextBoolean());
      case 3 -> store.append(1, 5_000, false);
      case 4, 5, 6 -> store.acknowledge(count);
      case 7 -> store.remove(any);
      case 8 -> {
        Queues.Taken taken = store.queues.take(queue, any);
        store.assertRemoved(
            taken == null ? null : taken.entry(), store.model.containsKey(any) ? any : null);
        if (taken != null) {
          store.pool.release(taken.pooledId(), taken.entry().message().bytes());
        }
      }
      case 9 -> {
        queue.dropsFrom = Queue.UNKNOWN;
        store.assertRemoved(
            store.queues.dropOldest(queue, count - 1, 0, Set.of()),
            store.model.keySet().stream().skip(count - 1).findFirst().orElse(null));
      }
      case 10 -> {
        queue.endReading();
        if (random.nextBoolean()) {
          queue.beginReading(new QueueCaches(random.nextBoolean() ? 0 : 1 << 20));
        }
      }
      case 11 ->
          assertThat(store.queues.first(queue))
              .isEqualTo(store.model.isEmpty() ? queue.next() : store.model.firstKey());
      case 12 -> store.takePage(count);
      case 13 -> {
        if (queue.head() > 3) {
          store.commit(); // a shared queue never reuses a sequence
          store.putInFront(queue.head() - 1 - random.nextInt(3));
        }
      }
      default -> {
        store.commit();
        if (random.nextInt(4) == 0) {
          store.restart();
        }
        if (random.nextBoolean()) {
          store.checkRead(random.nextBoolean() ? 0 : any, count);
        }
        assertThat(store.stored()).isEqualTo(List.copyOf(store.model.keySet()));
        assertThat(EntryCursor.exists(store.tables, 1, any))
            .isEqualTo(store.model.containsKey(any));
      }
    }
  }

  private static void endAndSweep(Fixture store) {
    store.queues.end(store.queue);
    store.commit();
    List<Long> left = List.copyOf(store.model.keySet());
    while (store.queues.hasGarbage()) {
      assertThat(store.stored()).isEqualTo(left);
      store.queues.sweep();
      store.commit();
      store.restart();
      left = left.subList(Math.min(left.size(), Command.SWEPT_MAX), left.size());
    }
    try (Cursor all = store.tables.cursor(new byte[0], new byte[] {(byte) 255})) {
      for (; all.isValid(); all.next()) {
        assertThat((char) all.key()[0]).isEqualTo(Keys.META);
      }
    }
  }

  @Test
  void a_sweep_removes_the_same_entries_whatever_runs_they_are_in() {
    store.append(3, 10, true);
    store.commit();
    store.append(2 * Command.SWEPT_MAX, 10, true);
    store.acknowledge(1);

    endAndSweep(store);
  }

  @Test
  void entries_that_are_acknowledged_in_order_cost_one_put_and_one_deletion_per_run() {
    store.append(640, 10, false);
    store.commit();

    for (int i = 0; i < 640; i++) {
      store.acknowledge(1);
      store.commit();
    }

    assertThat(store.changes).isEqualTo(20);
  }

  @Test
  void a_node_that_never_reads_a_growing_backlog_does_not_split_its_runs() {
    store.append(640, 10, false);
    store.commit();
    store.restart();

    for (int i = 0; i < 10; i++) {
      store.append(64, 10, false);
      store.acknowledge(64);
      store.commit();
    }

    assertThat(store.changes).isEqualTo(30);
  }

  @Test
  void a_full_queue_writes_no_runs_that_it_would_split() {
    store.append(1, 10, false);

    for (int i = 0; i < 100; i++) {
      store.assertRemoved(
          store.queues.dropOldest(store.queue, 0, 0, Set.of()), store.model.firstKey());
      store.append(2, 10, false);
    }
    store.commit();

    assertThat(store.changes).isEqualTo(301);
  }

  @Test
  void a_run_is_limited_by_bytes_and_counts_towards_the_size_of_its_batch() {
    store.append(10, 3_000, false);
    store.commit();
    assertThat(store.keys).hasSize(2);

    for (int id = 2; id < 3_000; id++) {
      store.queue = new Queue(id);
      store.append(1, 3_000, false);
    }
    assertThat(store.batch.isLong()).isTrue();
    store.commit();
    assertThat(store.batch.isLong()).isFalse();
  }

  @Test
  void the_client_id_of_the_publisher_counts_towards_the_size_of_an_entry() {
    store.publisher = "x".repeat(65_535);

    store.append(200, 10, false);

    assertThat(store.batch.isLong()).isTrue();
    store.commit();
    assertThat(store.keys).hasSize(200);
    store.checkRead(0, 200);
  }

  @Test
  void the_heap_that_split_runs_need_counts_towards_the_size_of_their_batch() {
    store.append(64 * 1_000, 10, true);
    store.commit();

    for (int run = 0; run < 1_000; run++) {
      store.remove(64L * run + 1);
    }

    assertThat(store.batch.isLong()).isTrue();
    store.commit();
    assertThat(store.batch.isLong()).isFalse();
  }

  @Test
  void a_cluster_writes_no_runs_until_its_upgrade_is_finalized() {
    store.progress.useFormat(ClusterFormats.SEVENTH);

    store.append(10, 10, false);
    store.commit();

    assertThat(store.keys).hasSize(10).allMatch(key -> key.remaining() == 17);
    assertThat(StoreFormat.of(ClusterFormats.SEVENTH)).isEqualTo(9);
    assertThat(StoreFormat.of(ClusterFormats.EIGHTH)).isEqualTo(10);
  }

  @Test
  void a_run_of_the_wrong_size_is_damage() {
    store.append(3, 10, false);
    store.commit();
    byte[] key = store.keys.iterator().next().array();
    byte[] run = Objects.requireNonNull(store.tables.get(key));
    store.tables.beforeWrite = writes -> {};

    for (int size : new int[] {run.length - 1, run.length + 1}) {
      var writes = new Writes();
      writes.put(new ByteWriter(0).bytes(key), new ByteWriter(0).bytes(Arrays.copyOf(run, size)));
      store.tables.write(writes, false);

      assertThatThrownBy(() -> store.checkRead(0, 1))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining(size < run.length ? "truncated" : "trailing");
    }
  }
}
