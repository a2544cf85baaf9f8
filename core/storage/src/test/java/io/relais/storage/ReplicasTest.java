package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that nodes that apply the same batches have identical records, even if a node restarts
/// from an old checkpoint.
@Tag("modules")
class ReplicasTest {
  private static final int REPLICAS = 3;

  private record Entry(long now, List<Command> commands) {}

  private static final class Replica {
    HeapTables tables = new HeapTables();
    State state = State.open(tables, new RecordedEffects(), restored -> {});
    HeapTables checkpoint = new HeapTables();
    int applied;
    int checkpointAt;

    void apply(Entry entry) {
      if (state.hasGarbage()) {
        state.apply(new Command.Sweep(), entry.now);
      }
      state.due(entry.now, 20).forEach(due -> state.apply(new Command.Fire(due), entry.now));
      entry.commands.forEach(command -> state.apply(RandomHistory.roundTrip(command), entry.now));
      state.commitLater(entry.now);
      applied++;
    }

    void createCheckpoint() {
      checkpoint = copy(tables);
      checkpointAt = applied;
    }

    void restartFromCheckpoint(List<Entry> log) {
      tables = copy(checkpoint);
      state = State.open(tables, new RecordedEffects(), restored -> {});
      applied = checkpointAt;
      log.subList(applied, log.size()).forEach(this::apply);
    }
  }

  @Test
  void replicas_have_the_same_records_no_matter_when_they_restart() throws MalformedPacket {
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      List<Replica> replicas = new ArrayList<>();
      for (int i = 0; i < REPLICAS; i++) {
        replicas.add(new Replica());
      }
      List<Entry> log = new ArrayList<>();
      long now = 1_000_000;
      for (int i = 0; i < 50; i++) {
        now += random.nextInt(4_000);
        List<Command> commands =
            RandomHistory.batchWithStreams(random, replicas.getFirst().state, now, i == 0).stream()
                .filter(c -> !(c instanceof Command.Fire) && !(c instanceof Command.Sweep))
                .toList();
        // Generating the batch has fetched the due events without firing them, so mark them as
        // pending again.
        replicas.getFirst().state.postpone();
        var entry = new Entry(now, commands);
        log.add(entry);
        replicas.forEach(replica -> replica.apply(entry));
        Replica chosen = replicas.get(random.nextInt(REPLICAS));
        switch (random.nextInt(4)) {
          case 0 -> chosen.createCheckpoint();
          case 1 -> chosen.restartFromCheckpoint(log);
          default -> {}
        }

        Map<String, String> expected = records(replicas.getFirst().tables);
        for (Replica replica : replicas) {
          assertThat(differences(records(replica.tables), expected))
              .as("seed %d, entry %d: %s", seed, i, commands)
              .isEmpty();
        }
      }
    }
  }

  private static List<String> differences(Map<String, String> actual, Map<String, String> other) {
    var keys = new TreeSet<>(actual.keySet());
    keys.addAll(other.keySet());
    return keys.stream()
        .filter(key -> !Objects.equals(actual.get(key), other.get(key)))
        .map(key -> "%s: %s or %s".formatted(key, actual.get(key), other.get(key)))
        .toList();
  }

  private static HeapTables copy(Tables from) {
    var to = new HeapTables();
    var writes = new Writes();
    try (Cursor cursor = from.cursor(new byte[0], new byte[] {(byte) 255})) {
      for (; cursor.isValid(); cursor.next()) {
        writes.put(
            new ByteWriter(64).bytes(cursor.key()), new ByteWriter(256).bytes(cursor.value()));
      }
    }
    to.write(writes, true);
    return to;
  }

  /// Returns a queue's record without the head, which is a lower bound for the sequence numbers of
  /// the entries. A restarted node may store a different bound than the other nodes, although its
  /// queue has the same entries.
  private static byte[] withoutHead(Cursor queue) {
    var record = new ByteReader(queue.value());
    record.variable();
    return record.rest();
  }

  private static Map<String, String> records(Tables tables) {
    Map<String, String> records = new TreeMap<>();
    UnpackedRecords.forEach(
        tables,
        cursor ->
            records.put(
                HexFormat.of().formatHex(cursor.key()),
                HexFormat.of()
                    .formatHex(
                        cursor.key()[0] == Keys.QUEUE ? withoutHead(cursor) : cursor.value())));
    return records;
  }
}
