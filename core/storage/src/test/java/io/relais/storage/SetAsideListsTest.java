package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests [SetAsideLists] through the commands of a [State].
class SetAsideListsTest {
  private static final long NOW = 1_000_000;
  private static final String SINK = "sink/s";
  private static final long ALL = Long.MAX_VALUE;

  private HeapTables tables = new HeapTables();
  private State state = open();

  private State open() {
    return State.open(tables, new RecordedEffects(), _ -> {});
  }

  @AfterEach
  void assertRecordsAreConsistent() {
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  /// @return the outcome of the last command
  private Outcome batch(Command... commands) {
    Outcome outcome = Outcome.DONE;
    for (Command command : commands) {
      outcome = state.apply(RandomHistory.roundTrip(command), NOW);
    }
    state.commit(NOW);
    return outcome;
  }

  private static SetAsideMessage refused(long offset, Message message) {
    var origin = new SetAsideMessage.Origin("r", 7, offset, 5);
    return new SetAsideMessage(0, NOW, "refused", origin, message, new byte[] {1});
  }

  private static List<SetAsideMessage> refused(int count, int payloadBytes) {
    return LongStream.range(0, count)
        .mapToObj(offset -> refused(offset, Message.of("t", new byte[payloadBytes], 1, false)))
        .toList();
  }

  private static Command add(int count) {
    return new Command.SetAside(SINK, "", refused(count, 1), null);
  }

  private static Command delivered(long request, long triedBelow, long... ids) {
    return new Command.SettleSetAside(SINK, request, triedBelow, ids, List.of(), List.of());
  }

  private static Command refusedAgain(long id, String reason) {
    var refusal = new SetAsideMessage.Refusal(id, reason, SetAsideMessage.NO_STATE);
    return new Command.SettleSetAside(SINK, -1, 0, new long[0], List.of(refusal), List.of());
  }

  private static Command publish(String topic, String payload, boolean retain) {
    return new Command.Append(message(topic, payload, retain), null, 0, 0, List.of());
  }

  private static Message message(String topic, String payload, boolean retain) {
    return Message.of(topic, payload.getBytes(UTF_8), 1, retain);
  }

  private SetAsideList list() {
    return state.setAside().get(SINK);
  }

  private List<SetAsideMessage> messages() {
    return state.readSetAside(SINK, 0, ALL, 100_000);
  }

  private void importItems(List<StoredItem> items) throws InvalidItemException {
    var imported = new HeapTables();
    var writer = new StoreWriter(imported);
    for (StoredItem item : items) {
      writer.put(item);
    }
    writer.finish();
    tables = imported;
    state = open();
  }

  private List<StoredItem> export() {
    List<StoredItem> items = new ArrayList<>();
    StoreReader.read(tables, items::add);
    return items;
  }

  @Test
  void a_repeated_command_moves_the_sink_and_adds_its_messages_only_once() {
    var stream = new Command.WantedStream("r", 7, "t", List.of("s"));
    batch(new Command.WantStreams("", List.of(stream)));
    batch(publish("t", "0", false), publish("t", "1", false), publish("t", "2", false));
    var command =
        new Command.SetAside(SINK, "", refused(2, 1), new Command.Followed(7, "s", 3, 0, 1, 2));

    batch(command, command);
    batch(
        new Command.SettleSetAside(
            SINK, -1, 0, new long[] {2}, List.of(), List.of(new Command.Written(7, "s", 1))));

    assertThat(messages()).map(message -> message.origin().offset()).containsExactly(0L);
    assertThat(requireNonNull(state.streams().get("r")).followers())
        .containsEntry("s", new StreamState.Position(0, 3, 0, 0, 2, 2));
  }

  @Test
  void messages_use_up_the_room_and_a_full_list_refuses_more() {
    batch(new Command.SetDiskCapacity(5_000_000));
    var command = new Command.SetAside(SINK, "", refused(10, 10_000), null);

    int accepted = 0;
    while (accepted < 100 && !(batch(command) instanceof Outcome.Refused)) {
      accepted++;
    }
    state = open();

    assertThat(accepted).isEqualTo(40);
    assertThat(state.sizes().roomBytes()).isEqualTo(5_000_000 - list().bytes());
    assertThat(batch(new Command.SetAside("sink/other", "", refused(1, 1), null)))
        .isEqualTo(Outcome.DONE);
  }

  @Test
  void messages_count_for_their_tenant_until_they_are_discarded() {
    batch(new Command.SetAside(SINK, "acme/", refused(2, 1_000), null));
    var tenant = new MountUsage();

    state.countFor(Map.of("acme/", tenant));
    batch(new Command.SetAside(SINK, "acme/", refused(1, 1_000), null));

    assertThat(tenant.bytes()).isEqualTo(list().bytes()).isGreaterThan(3_000);
    batch(new Command.DiscardSetAside(SINK, 0, ALL));
    assertThat(tenant.bytes()).isZero();
  }

  @Test
  void a_late_result_neither_revives_a_discarded_message_nor_removes_a_new_one() {
    batch(add(2), new Command.DiscardSetAside(SINK, 0, ALL));
    state = open();

    batch(add(1), delivered(-1, 0, 1), refusedAgain(2, "again"));

    assertThat(messages()).map(SetAsideMessage::id).containsExactly(3L);
  }

  @Test
  void a_request_survives_a_restart_and_only_its_own_results_advance_it() {
    batch(add(4), new Command.RetrySetAside(SINK, 0, ALL), delivered(1, 3, 1));
    state = open();
    assertThat(list().request()).isEqualTo(new SetAsideList.Request(1, 3, 5));
    assertThat(batch(new Command.RetrySetAside(SINK, 2, 3))).isInstanceOf(Outcome.Refused.class);

    batch(new Command.RetrySetAside(SINK, 0, ALL), delivered(1, 5));
    assertThat(list().isRetrying()).isTrue();
    batch(add(1), delivered(2, 5));

    assertThat(list().isRetrying()).isFalse();
  }

  @Test
  void a_bridge_gets_its_messages_back_in_order_and_marked_as_retries() {
    List<SetAsideMessage> messages =
        List.of(refused(0, message("a", "1", true)), refused(0, message("b", "2", false)));
    batch(new Command.SetAside(SINK, "", messages, null));
    var requeue = new Command.RequeueSetAside(SINK, "b", 0, ALL);
    assertThat(batch(requeue)).isEqualTo(new Outcome.Found(false));

    batch(new Command.Claim("b", "n", 1, false, true, Command.NEVER, 20, null));

    assertThat(batch(requeue)).isEqualTo(new Outcome.Discarded(2));
    assertThat(state.readQueue("b", 0, 10, ALL))
        .map(
            entry ->
                entry.message().topic() + " " + entry.retain() + " " + entry.subscriptionIds()[0])
        .containsExactly("a true 1", "b false 1");
    assertThat(state.setAside().all()).isEmpty();
  }

  @Test
  void a_retry_fills_only_half_of_a_limited_queue_so_that_new_messages_displace_none() {
    batch(
        new Command.SetLimits(new StoreLimits(100, 1 << 20, false, 10, 10, 1 << 30, 10, 1 << 30)));
    batch(new Command.Claim("b", "n", 1, false, true, Command.NEVER, 20, null), add(500));
    var requeue = new Command.RequeueSetAside(SINK, "b", 0, ALL);

    assertThat(batch(requeue)).isEqualTo(new Outcome.Discarded(50));

    assertThat(batch(requeue)).isInstanceOf(Outcome.Refused.class);
    assertThat(list().messages()).isEqualTo(450);
  }

  @Test
  void a_tenant_at_its_limit_can_set_aside_only_what_it_has_stored_already() {
    var tenant = new MountUsage();
    tenant.limit(5_000, false);
    state.countFor(Map.of("acme/", tenant));
    var event = refused(0, Message.of("t", new byte[3_000], 0, false));
    var ofEvent = new Command.SetAside(SINK, "acme/", List.of(event), null);
    state.admission().begin(Admission.ROOM_IS_LOGGED);
    assertThat(state.admission().refusal(ofEvent)).isNull();
    batch(ofEvent);

    state.admission().begin(Admission.ROOM_IS_LOGGED);

    assertThat(state.admission().refusal(ofEvent)).isInstanceOf(Outcome.Refused.class);
    var ofBacklog = new Command.SetAside(SINK, "acme/", refused(1, 3_000), null);
    assertThat(state.admission().refusal(ofBacklog)).isNull();
  }

  @Test
  void only_the_current_value_of_a_topic_keeps_its_retain_flag() {
    batch(publish("a", "old", true), publish("a", "new", true));

    assertThat(
            List.of(
                message("a", "new", true),
                message("a", "old", true),
                message("a", "", true),
                message("deleted", "old", true),
                message("deleted", "", true)))
        .map(message -> state.unlessOutdated(message).retain())
        .containsExactly(true, false, false, false, true);
  }

  @Test
  void one_command_discards_a_limited_number_of_messages() {
    batch(add(1_500));

    assertThat(batch(new Command.DiscardSetAside(SINK, 0, ALL)))
        .isEqualTo(new Outcome.Discarded(1_000));
    assertThat(list().first()).isEqualTo(1_001);
  }

  @Test
  void an_export_keeps_every_field_and_an_import_refuses_a_repeated_id()
      throws InvalidItemException {
    batch(new Command.SetAside(SINK, "acme/", refused(3, 1), null), delivered(-1, 0, 1));
    List<SetAsideMessage> before = messages();
    SetAsideList listBefore = list();
    List<StoredItem> items = export();

    importItems(items);

    assertThat(messages()).usingRecursiveComparison().isEqualTo(before);
    assertThat(list()).isEqualTo(listBefore);
    items.add(items.getLast());
    assertThatThrownBy(() -> importItems(items)).hasMessageContaining("3 follows 3");
  }

  /// The commands share batches, so each must see the unwritten changes of the others.
  @Test
  void random_changes_agree_with_a_model() {
    var random = new Random(Long.getLong("relais.seed", 1));
    var reasons = new TreeMap<Long, String>();
    long next = 1;
    for (int round = 0; round < 2_000; round++) {
      long id = next - random.nextInt(8);
      Command command;
      switch (random.nextInt(4)) {
        case 0 -> {
          reasons.put(next++, "refused");
          reasons.put(next++, "refused");
          command = add(2);
        }
        case 1 -> {
          reasons.remove(id);
          command = delivered(-1, 0, Math.max(0, id));
        }
        case 2 -> {
          reasons.replace(id, "round " + round);
          command = refusedAgain(Math.max(0, id), "round " + round);
        }
        default -> {
          long from = random.nextBoolean() ? 0 : id - 3;
          reasons.subMap(Math.min(from, id), id).clear();
          command = new Command.DiscardSetAside(SINK, from, id);
        }
      }
      var _ = state.apply(RandomHistory.roundTrip(command), NOW);
      if (random.nextInt(10) == 0) {
        state.commit(NOW);
        state = random.nextBoolean() ? open() : state;
        assertThat(messages())
            .map(message -> Map.entry(message.id(), message.reason()))
            .containsExactlyElementsOf(reasons.entrySet());
        assertRecordsAreConsistent();
      }
    }
  }
}
