package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.Command.Parting;
import io.relais.storage.table.HeapTables;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that, when the server postpones a will, the will's topic ends up in the same state as if
/// the will had been published on time. The tests drive [WillTopics] through the commands of a
/// [State].
class WillTopicsTest {
  private final HeapTables tables = new HeapTables();
  private final RecordedEffects effects = new RecordedEffects();
  private State state = State.open(tables, effects, _ -> {});
  private String topic = "t";
  private long now = 1_000;

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(command, ++now);
    state.commit(now);
    return outcome;
  }

  private long connect(String id, boolean retain, long delaySeconds) {
    var will =
        new Command.StoredWill(Message.of(topic, id.getBytes(UTF_8), 1, retain), delaySeconds, -1);
    return ((Outcome.Claimed)
            apply(new Command.Claim(id, "n1", 1, true, delaySeconds > 0, 600, 1, will)))
        .epoch();
  }

  private void connectAndLeave(String id, Parting parting, boolean retain, long delaySeconds) {
    apply(new Command.LeaveSession(id, connect(id, retain, delaySeconds), parting, -1, 0));
  }

  private void publish(String payload, boolean retain) {
    apply(
        new Command.Append(
            Message.of(topic, payload.getBytes(UTF_8), 1, retain), "new", 0, 0, List.of()));
  }

  /// Reopens the store, lets a minute pass, and returns the payloads of all messages that the store
  /// has published.
  private List<String> wills() {
    state = State.open(tables, effects, _ -> {});
    now += 60_000;
    state.due(now, 10).forEach(due -> apply(new Command.Fire(due)));
    assertThat(tables.cursor(Keys.first(Keys.WILL_TOPIC), Keys.behind(Keys.WILL_TOPIC)).isValid())
        .isFalse();
    return effects.published.stream().map(message -> new String(message.payload(), UTF_8)).toList();
  }

  @ParameterizedTest
  @CsvSource({"online, 1", "'', 1", "online, 5000"})
  void a_later_retained_message_makes_a_postponed_will_outdated(String payload, int topicLength) {
    topic = "t".repeat(topicLength);
    connectAndLeave("old", Parting.BY_SERVER, true, 0);
    publish(payload, true);

    assertThat(wills()).isEmpty();
    assertThat(effects.dropped).containsExactly(" " + topic + "=old will-outdated");
  }

  @ParameterizedTest
  @CsvSource({
    "BY_SERVER, true, 0, false, 0",
    "BY_SERVER, false, 0, true, 0",
    "BY_SERVER, true, 30, true, 0",
    "BY_SERVER, true, 5, true, 4000",
    "LOST, true, 5, true, 0"
  })
  void a_will_that_is_not_outdated_is_published(
      Parting parting, boolean willRetains, long delaySeconds, boolean retain, long laterMillis) {
    connectAndLeave("old", parting, willRetains, delaySeconds);
    now += laterMillis;
    publish("online", retain);

    assertThat(wills()).containsExactly("old");
  }

  @Test
  void a_delayed_retained_message_makes_a_postponed_will_outdated() {
    connectAndLeave("old", Parting.BY_SERVER, true, 0);
    var online = Message.of(topic, "online".getBytes(UTF_8), 1, true);
    apply(new Command.Delay(online, now + 1_000, null, 0, 0));

    assertThat(wills()).containsExactly("online");
  }

  @Test
  void a_retained_message_from_a_data_rule_makes_a_postponed_will_outdated() {
    apply(
        new Command.WantStreams(
            "n1", List.of(new Command.WantedStream("r", 1, "in", List.of("f")))));
    connectAndLeave("old", Parting.BY_SERVER, true, 0);
    var online = Message.of(topic, "online".getBytes(UTF_8), 1, true);
    apply(new Command.Republish(0, new Command.Followed(1, "f", 0, 0, 0, 0), List.of(online)));

    assertThat(wills()).containsExactly("online");
  }

  @Test
  void another_will_neither_counts_as_a_message_nor_hides_one() {
    connectAndLeave("outdated", Parting.BY_SERVER, true, 0);
    publish("online", true);
    connectAndLeave("first", Parting.BY_SERVER, true, 0);
    connectAndLeave("second", Parting.BY_SERVER, true, 0);
    connectAndLeave("lost", Parting.LOST, true, 0);

    assertThat(wills()).containsExactly("lost", "first", "second");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void on_a_killed_single_node_a_will_counts_as_due_at_the_restart(boolean returns) {
    connect("old", true, 3);
    publish("before", true);
    apply(new Command.NodeUp("n1", 2));
    apply(new Command.Disown("n1", 2, List.of("old")));
    publish("after", returns);

    assertThat(wills()).hasSize(returns ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void in_a_cluster_a_will_counts_as_due_at_the_last_batch_of_its_node(
      boolean outlives, boolean restarts) {
    apply(new Command.BeginBatch("n1", 1, 1));
    connect("old", true, 0);
    publish("online", true);
    if (outlives) {
      apply(new Command.BeginBatch("n1", 1, 2));
    }
    assertThat(state.awaitsBatchOf("n1")).isNotEqualTo(outlives);

    apply(new Command.BeginBatch(restarts ? "n1" : "n2", 2, 1));
    apply(new Command.NodeUp("n1", 2));
    state = State.open(tables, effects, _ -> {});
    apply(new Command.Disown("n1", 2, List.of("old")));

    assertThat(wills()).hasSize(outlives ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_clients_message_to_its_own_will_topic_counts_only_if_another_will_has_that_topic(
      boolean another) {
    if (another) {
      connectAndLeave("old", Parting.BY_SERVER, true, 0);
    }
    long epoch = connect("new", true, 0);
    apply(new Command.Append(Message.of(topic, new byte[1], 1, true), "new", epoch, 0, List.of()));

    assertThat(state.awaitsBatchOf("n1")).isEqualTo(another);
    apply(new Command.LeaveSession("new", epoch, Parting.BY_SERVER, -1, 0));
    assertThat(wills()).containsExactly("new");
  }

  @Test
  void an_earlier_cluster_format_still_publishes_an_outdated_will() {
    state.useFormat(3);
    connectAndLeave("old", Parting.BY_SERVER, true, 0);
    publish("online", true);

    assertThat(wills()).containsExactly("old");
  }
}
