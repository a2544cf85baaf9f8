package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.InvalidItemException;
import io.relais.storage.tools.StoreCheck;
import io.relais.storage.tools.StoreReader;
import io.relais.storage.tools.StoreWriter;
import io.relais.storage.tools.StoredItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests that an export and an import keep the messages of active and paused backlogs.
class BacklogExportTest {
  private static final long NOW = 1_000_000;
  private static final long ID = 7;

  private HeapTables tables = new HeapTables();
  private State state = State.open(tables, new RecordedEffects(), _ -> {});

  private void batch(Command... commands) {
    for (Command command : commands) {
      var _ = state.apply(command, NOW);
    }
    state.commit(NOW);
  }

  private static Command want(String... followers) {
    return new Command.WantStreams(
        "", List.of(new Command.WantedStream("a", ID, "a/#", List.of(followers))));
  }

  private static Command publish() {
    return new Command.Append(Message.of("a/x", new byte[1], 1, false), null, 0, 0, List.of());
  }

  private List<StoredItem> export() {
    List<StoredItem> items = new ArrayList<>();
    StoreReader.read(tables, items::add);
    return items;
  }

  private void importItems(List<StoredItem> items) throws InvalidItemException {
    tables = new HeapTables();
    var writer = new StoreWriter(tables);
    for (StoredItem item : items) {
      writer.put(item);
    }
    writer.finish();
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
    state = State.open(tables, new RecordedEffects(), _ -> {});
  }

  private StreamState stream(String name) {
    return requireNonNull(state.streams().get(name), name);
  }

  @Test
  void a_webhook_keeps_its_backlog_and_goes_on_collecting() throws InvalidItemException {
    var hook = new Command.WantedStream("$webhook/h", ID, "a/#\nb", List.of("webhook"));
    batch(new Command.WantFeatureStreams("$webhook/", "", List.of(hook)), publish(), publish());
    long bytes = stream("$webhook/h").bytes();

    importItems(export());

    assertThat(stream("$webhook/h").bytes()).isEqualTo(bytes);
    batch(publish());
    assertThat(stream("$webhook/h").waiting("webhook")).isEqualTo(3);
  }

  @Test
  void a_paused_queue_stays_paused() throws InvalidItemException, MalformedPacket {
    SubscriptionFilter queue = SubscriptionFilter.parse("$queue/q/a/#");
    batch(new Command.OpenQueue(queue, 1), publish(), new Command.PauseQueue(queue));

    importItems(export());
    batch(publish());

    assertThat(state.namedQueues().getFirst().messages()).isOne();
  }

  @Test
  void a_backlog_that_lacks_its_last_message_is_refused() {
    batch(want("db"), publish(), publish());
    List<StoredItem> items = export();

    assertThatThrownBy(() -> importItems(items.subList(0, items.size() - 1)))
        .hasMessageContaining("backlog 'a' lacks its messages from offset 1");
  }

  /// The model is the set of offsets that each follower is owed. The follower `old` is paused from
  /// the start, so the stream always has messages, and gets gaps.
  @Test
  void followers_that_come_and_go_keep_their_messages() throws InvalidItemException {
    var random = new Random(Long.getLong("relais.seed", 1));
    Map<String, TreeSet<Long>> owed = new TreeMap<>();
    List.of("old", "x", "y", "z").forEach(name -> owed.put(name, new TreeSet<>()));
    requireNonNull(owed.get("old")).add(0L);
    var active = new TreeSet<>(List.of("x"));
    batch(want("old"), publish(), want("old", "x"), want("x"));
    for (int round = 0; round < 400; round++) {
      String name = List.of("x", "y", "z").get(random.nextInt(3));
      long next = stream("a").next();
      switch (random.nextInt(6)) {
        case 0 -> {
          if (!active.add(name) && active.size() > 1) {
            active.remove(name);
          }
          batch(want(active.toArray(String[]::new)));
        }
        case 1 -> {
          if (active.contains(name)) {
            requireNonNull(owed.get(name)).clear();
            batch(new Command.Followed(ID, name, next, 0, 0, 0));
          }
        }
        case 2 -> importItems(export());
        default -> {
          batch(publish());
          active.forEach(follower -> requireNonNull(owed.get(follower)).add(next));
        }
      }

      List<Long> stored =
          state.readStream(ID, 0, Long.MAX_VALUE).stream()
              .flatMap(block -> block.entries().stream())
              .map(StreamBlock.Entry::offset)
              .toList();
      owed.forEach(
          (follower, offsets) -> {
            assertThat(stream("a").waiting(follower)).isEqualTo(offsets.size());
            assertThat(stored).containsAll(offsets);
          });
    }
  }
}
