package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.StoreCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests that deleted records cost nothing: scans spend no time skipping them, and they use no
/// space.
class LeftoversTest {
  private final WatchedTables tables = new WatchedTables(new HeapTables());
  private final State state = State.open(tables, new RecordedEffects(), restored -> {});

  private void retain(String topic, String payload, long expiresAtMillis) {
    state.apply(
        new Command.Append(
            new Message(
                topic,
                topic.getBytes(UTF_8),
                payload.getBytes(UTF_8),
                new byte[0],
                0,
                true,
                expiresAtMillis,
                null),
            null,
            0,
            0,
            List.of()),
        1);
  }

  @Test
  void a_retained_lookup_finds_exactly_the_topics_that_match_its_filter() {
    var random = new Random(3);
    String[] levels = {"", "a", "b", "ab", "$s", "a\u0001"};
    var topics = new TreeSet<String>();
    for (int i = 0; i < 150; i++) {
      topics.add(random(random, levels));
    }
    topics.remove("");
    topics.forEach(topic -> retain(topic, "x", 0));
    state.commit(1);

    String[] wild = {"", "a", "b", "ab", "$s", "+", "+"};
    for (int i = 0; i < 500; i++) {
      String filter = random(random, wild) + (random.nextInt(3) == 0 ? "/#" : "");
      List<String> found =
          state.readRetained(filter, null, 1_000).messages().stream().map(Message::topic).toList();

      assertThat(found)
          .as(filter)
          .containsExactlyInAnyOrderElementsOf(
              topics.stream().filter(topic -> Topics.matches(filter, topic)).toList());
    }
  }

  private static String random(Random random, String[] levels) {
    List<String> chosenLevels = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      chosenLevels.add(levels[random.nextInt(levels.length)]);
    }
    return String.join("/", chosenLevels);
  }

  @Test
  void a_retained_lookup_scans_only_topics_under_the_fixed_levels_of_its_filter() {
    byte[] removed = Keys.retained(new ByteWriter(64), "b/gone".getBytes(UTF_8)).copy();

    for (String filter : List.of("a", "a/b", "a/+", "a/#", "a/+/c", "b/a/#", "c/#")) {
      tables.cursors.clear();
      state.readRetained(filter, null, 10);

      assertThat(tables.cursors).as(filter).isNotEmpty().noneMatch(reach -> reach.has(removed));
    }
  }

  @Test
  void a_retained_message_that_is_replaced_leaves_no_expiry_behind() {
    for (int i = 0; i < 20; i++) {
      retain("t", "" + i, 1_000 + i);
      retain("u", "" + i, 1_000 + i);
    }
    retain("u", "", 0);
    state.commit(1);

    int scheduled = 0;
    try (Cursor cursor = tables.cursor(Keys.first(Keys.DUE), Keys.behind(Keys.DUE))) {
      for (; cursor.isValid(); cursor.next()) {
        scheduled++;
      }
    }
    assertThat(scheduled).isEqualTo(1);
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  @Test
  void the_cache_of_retained_topics_is_limited_in_bytes() {
    var batch = new Batch(tables);
    var progress = new Progress();
    var usage = new Usage(batch);
    var pool = new MessagePool(batch, progress, usage);
    var retained = new RetainedMessages(batch, progress, usage, pool, new Schedule(batch));
    for (int i = 0; i < 300; i++) {
      String topic = i + "x".repeat(60_000);
      retained.held(topic, topic.getBytes(UTF_8));
    }
    long before = retained.cacheBytes();

    retained.trim();

    assertThat(before).isGreaterThan(30_000_000);
    assertThat(retained.cacheBytes()).isBetween(1L, 8L << 20);
  }

  @Test
  void a_long_queue_is_swept_from_where_the_last_step_ended() throws Exception {
    var limits = new StoreLimits(9_999, 1L << 40, false, 1, 1, 1L << 40, 10, 1 << 20);
    state.apply(new Command.SetLimits(limits), 1);
    var claim = new Command.Claim("c", "n", 1, false, true, Command.NEVER, 1, null);
    long epoch = ((Outcome.Claimed) state.apply(claim, 1)).epoch();
    var all = new StoredSubscription(SubscriptionFilter.parse("#"), 1, false, false, 0, 0);
    state.apply(new Command.Subscribe("c", epoch, List.of(all)), 1);
    Message message = Message.of("t", new byte[1], 1, false);
    for (int i = 0; i < 3 * Command.SWEPT_MAX; i++) {
      state.apply(new Command.Append(message, null, 0, 0, List.of()), 1);
    }
    state.apply(new Command.EndSession("c"), 1);
    state.commit(1);

    tables.cursors.clear();
    while (state.hasGarbage()) {
      state.apply(new Command.Sweep(), 1);
      state.commit(1);
    }

    List<WatchedTables.Reach> steps = List.copyOf(tables.cursors);
    assertThat(steps).hasSizeGreaterThan(3);
    for (int i = 1; i < steps.size(); i++) {
      assertThat(steps.get(i).has(steps.get(i - 1).from())).as("step %d", i).isFalse();
    }
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }
}
