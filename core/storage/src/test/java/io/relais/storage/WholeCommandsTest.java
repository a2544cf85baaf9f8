package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests that commands are written atomically. Whenever the process exits, the tables must contain
/// the complete changes of all commands up to some point, and no changes of later commands. To
/// check this, the test compares the tables after every write with those of a second store, which
/// writes each command separately.
class WholeCommandsTest {

  @Test
  void the_tables_contain_only_complete_commands_after_every_write() throws MalformedPacket {
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      List<Map<String, String>> written = new ArrayList<>(); // all records, after each write
      var tables = new WatchedTables(new HeapTables());
      tables.afterWrite = () -> written.add(records(tables));
      State state = State.open(tables, new RecordedEffects(), restored -> {});
      var modelTables = new HeapTables();
      State model = State.open(modelTables, new RecordedEffects(), restored -> {});
      // keyed by the number of commands applied
      Map<Long, Map<String, String>> expected = new HashMap<>();
      long now = 1_000_000;
      for (int i = 0; i < 40; i++) {
        now += random.nextInt(4_000);
        List<Command> batch = RandomHistory.batch(random, state, now, i == 0);
        for (Command command : batch) {
          model.apply(command, now);
          model.commit(now);
          expected.put(model.position(), records(modelTables));
        }

        for (Command command : batch) {
          state.apply(command, now);
          if (random.nextInt(20) == 0) {
            state.commitLater(now);
          }
        }
        state.commit(now);

        for (Map<String, String> records : written) {
          long position = position(records);
          assertThat(records)
              .as("seed %d, after the command at %d of %s", seed, position, batch)
              .isEqualTo(expected.get(position));
        }
        assertThat(position(written.getLast())).isEqualTo(model.position());
        written.clear();
        expected.clear();
      }
    }
  }

  /// Nodes that apply the same commands may end their batches at different points.
  @Test
  void the_state_does_not_depend_on_where_batches_end() throws MalformedPacket {
    for (int seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      var oftenWritten = new HeapTables();
      State often = State.open(oftenWritten, new RecordedEffects(), restored -> {});
      var seldomWritten = new HeapTables();
      State seldom = State.open(seldomWritten, new RecordedEffects(), restored -> {});
      long now = 1_000_000;
      for (int i = 0; i < 60; i++) {
        now += random.nextInt(4_000);
        for (Command command : RandomHistory.batch(random, often, now, i == 0)) {
          often.apply(command, now);
          seldom.apply(command, now);
        }
        often.commit(now);
        if (random.nextInt(8) == 0) {
          seldom.commit(now);
          assertThat(records(seldomWritten)).as("seed %d", seed).isEqualTo(records(oftenWritten));
        }
      }
    }
  }

  @Test
  void a_large_batch_is_split_between_two_commands() {
    List<Map<String, String>> written = new ArrayList<>();
    var tables = new WatchedTables(new HeapTables());
    tables.afterWrite = () -> written.add(records(tables));
    State state = State.open(tables, new RecordedEffects(), restored -> {});
    for (int i = 1; i <= 20; i++) {
      Message message = Message.of("t/" + i, new byte[1 << 20], 1, true);
      state.apply(new Command.Append(message, null, 0, 0, List.of()), 1);
    }

    assertThat(written).hasSize(2);
    for (Map<String, String> records : written) {
      // the metadata record, plus one message per command
      assertThat(records).hasSize(1 + (int) position(records));
    }
  }

  private static final String META = HexFormat.of().formatHex(Keys.first(Keys.META));

  private static long position(Map<String, String> records) {
    return new ByteReader(HexFormat.of().parseHex(records.get(META))).u8();
  }

  /// Returns all records. In the metadata record, the number of synced commands and the wall-clock
  /// time are set to zero, so that the records of two stores can be compared.
  private static Map<String, String> records(Tables tables) {
    Map<String, String> records = new TreeMap<>();
    UnpackedRecords.forEach(
        tables,
        cursor ->
            records.put(
                HexFormat.of().formatHex(cursor.key()), HexFormat.of().formatHex(cursor.value())));
    Meta meta = Meta.read(new ByteReader(HexFormat.of().parseHex(records.get(META))));
    var value = new ByteWriter(128);
    long[] numbers = meta.numbers();
    numbers[1] = 0;
    numbers[3] = 0;
    for (long number : numbers) {
      value.u8(number);
    }
    records.put(META, HexFormat.of().formatHex(value.copy()));
    return records;
  }
}
