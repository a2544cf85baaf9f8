package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.rocksdb.RocksTables;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import io.relais.storage.tools.InvalidItemException;
import io.relais.storage.tools.StoreCheck;
import io.relais.storage.tools.StoreReader;
import io.relais.storage.tools.StoreWriter;
import io.relais.storage.tools.StoredItem;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the store behaves the same whether it is reopened repeatedly or never. Two instances
/// of its `State`, one for each case, get the same batches of random commands.
@Tag("modules")
class RestartTest {
  @Test
  void a_restarted_state_is_the_same(@TempDir Path folder)
      throws MalformedPacket, InvalidItemException {
    compareOnHeap(0, 30);
    compareOnDisk(folder, 1_000, 1_002);
  }

  @Test
  @Tag("release")
  void a_restarted_state_is_the_same_with_further_seeds(@TempDir Path folder)
      throws MalformedPacket, InvalidItemException {
    compareOnHeap(30, 150);
    compareOnDisk(folder, 1_002, 1_010);
  }

  private static void compareOnHeap(int firstSeed, int belowSeed)
      throws MalformedPacket, InvalidItemException {
    for (int seed = firstSeed; seed < belowSeed; seed++) {
      var tables = new HeapTables();
      compare(seed, 60, () -> tables, false);
    }
  }

  private static void compareOnDisk(Path folder, int firstSeed, int belowSeed)
      throws MalformedPacket, InvalidItemException {
    for (int seed = firstSeed; seed < belowSeed; seed++) {
      Path storeFolder = folder.resolve("s" + seed);
      compare(seed, 60, () -> RocksTables.open(storeFolder, 1 << 20), true);
    }
  }

  private static void compare(int seed, int batches, Supplier<Tables> tables, boolean closes)
      throws MalformedPacket, InvalidItemException {
    var random = new Random(seed);
    var steadyEffects = new RecordedEffects();
    var restartedEffects = new RecordedEffects();
    State steady = State.open(new HeapTables(), steadyEffects, restored -> {});
    State restarted = State.open(tables.get(), restartedEffects, restored -> {});
    long now = 1_000_000;
    List<Command> history = new ArrayList<>();
    for (int i = 0; i < batches; i++) {
      now += random.nextInt(4_000);
      List<Command> batch = RandomHistory.batchWithStreams(random, steady, now, i == 0);
      history.addAll(batch);

      List<Object> expected = apply(steady, batch, now);
      List<Object> actual =
          apply(restarted, batch.stream().map(RandomHistory::roundTrip).toList(), now);

      assertThat(actual).as("seed %d, %s", seed, history).isEqualTo(expected);
      assertThat(view(restarted)).as("seed %d, %s", seed, history).isEqualTo(view(steady));
      if (random.nextInt(3) == 0) {
        if (closes) {
          restarted.close();
        }
        restartedEffects.sharedQueues.clear();
        restarted = State.open(tables.get(), restartedEffects, restored -> {});
      }
    }
    assertSoundAndSurvivesRewrite(seed, restarted, tables, closes);
    assertThat(restartedEffects.queued).as("seed %d", seed).isEqualTo(steadyEffects.queued);
    assertThat(restartedEffects.dropped).as("seed %d", seed).isEqualTo(steadyEffects.dropped);
    assertThat(restartedEffects.offered).as("seed %d", seed).isEqualTo(steadyEffects.offered);
    assertThat(restartedEffects.ended).as("seed %d", seed).isEqualTo(steadyEffects.ended);
    if (!closes) {
      restarted.close();
    }
  }

  private static void assertSoundAndSurvivesRewrite(
      int seed, State restarted, Supplier<Tables> open, boolean closes)
      throws InvalidItemException {
    if (closes) {
      restarted.close();
    }
    Tables tables = open.get();
    assertThat(StoreCheck.check(tables).damages()).as("seed %d", seed).isEmpty();
    List<StoredItem> items = new ArrayList<>();
    StoreReader.read(tables, items::add);
    var rewritten = new HeapTables();
    var writer = new StoreWriter(rewritten);
    for (StoredItem item : items) {
      writer.put(item);
    }
    writer.finish();
    List<StoredItem> again = new ArrayList<>();
    StoreReader.read(rewritten, again::add);
    assertThat(StoreCheck.check(rewritten).damages()).as("seed %d", seed).isEmpty();
    assertThat(again).as("seed %d", seed).usingRecursiveComparison().isEqualTo(items);
    if (closes) {
      tables.close();
    }
  }

  private static List<Object> apply(State state, List<Command> batch, long now) {
    List<Object> outcomes = new ArrayList<>();
    batch.forEach(command -> outcomes.add(text(state.apply(command, now))));
    state.commit(now);
    return outcomes;
  }

  /// Converts an outcome to a string for comparison, because messages do not implement `equals`.
  private static Object text(Outcome outcome) {
    if (outcome instanceof Outcome.Claimed claimed) { // the order of subscriptions is unspecified
      List<String> subscriptions =
          claimed.subscriptions().stream().map(StoredSubscription::toString).sorted().toList();
      return "%d %s %s %d %d %d %s"
          .formatted(
              claimed.epoch(),
              claimed.sessionPresent(),
              subscriptions,
              claimed.headSequence(),
              claimed.nextSequence(),
              claimed.sentBelow(),
              new TreeMap<>(
                  claimed.owed().entrySet().stream()
                      .collect(Collectors.toMap(e -> e.getKey().text(), Map.Entry::getValue))));
    }
    return outcome.toString();
  }

  private static List<String> view(State state) {
    List<String> view = new ArrayList<>();
    for (String client : RandomHistory.CLIENTS) {
      view.add(client + " " + state.hasSession(client));
      view.add(client + " " + state.users().passwordHash(client) + state.users().isEmpty());
      view.add(client + " " + state.users().groups(client));
      state.readQueue(client, 0, 100, 1 << 20).forEach(entry -> view.add(text(entry)));
    }
    state.readRetained("#", null, 100).messages().forEach(message -> view.add(message.toString()));
    for (String shared : RandomHistory.GROUPS) {
      try {
        state
            .readShared(SubscriptionFilter.parse(shared), 0, 100, 1 << 20)
            .forEach(entry -> view.add(text(entry)));
      } catch (MalformedPacket e) {
        throw new AssertionError(e);
      }
    }
    state.replayStreams().all().stream().map(StreamState::toString).sorted().forEach(view::add);
    view.add(state.namedQueues().toString());
    StateSizes sizes = state.sizes();
    view.add(
        "%d %d %d %d %d %d %d %d"
            .formatted(
                sizes.sessions(),
                sizes.subscriptions(),
                sizes.heapBytes(),
                sizes.queuedMessages(),
                sizes.bytes(),
                sizes.retainedMessages(),
                sizes.retainedBytes(),
                sizes.delayedMessages()));
    return view;
  }

  private static String text(QueueEntry entry) {
    return entry.sequence()
        + " "
        + entry.message()
        + " "
        + new String(entry.message().payload(), StandardCharsets.UTF_8)
        + " "
        + entry.qos()
        + entry.retain()
        + entry.released()
        + entry.subscriptionIds().length;
  }
}
