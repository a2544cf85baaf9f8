package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongestQueuesTest {
  private final HeapTables tables = new HeapTables();
  private final RecordedEffects effects = new RecordedEffects();
  private final State state = State.open(tables, effects, _ -> {});

  private long connect(String clientId, String filter) throws MalformedPacket {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, 60, 10, null, false);
    long epoch = ((Outcome.Claimed) state.apply(claim, 1)).epoch();
    var subscription =
        new StoredSubscription(SubscriptionFilter.parse(filter), 1, false, false, 2, 0);
    state.apply(new Command.Subscribe(clientId, epoch, List.of(subscription)), 1);
    return epoch;
  }

  private void abandon(String clientId, String filter) throws MalformedPacket {
    long epoch = connect(clientId, filter);
    state.apply(new Command.LeaveSession(clientId, epoch, Command.Parting.GOODBYE, -1, 0), 1);
  }

  private void publish(String topic, int count) {
    for (int i = 0; i < count; i++) {
      Message message = Message.of(topic, new byte[1], 1, false);
      state.apply(new Command.Append(message, null, 0, 0, List.of(), 0), 1);
    }
    state.commit(1);
  }

  private List<StoredQueue> longest() {
    return state.longestQueues(_ -> 0);
  }

  @Test
  void queues_of_all_kinds_are_listed_by_size_with_their_oldest_topics() throws MalformedPacket {
    state.apply(new Command.OpenQueue(SubscriptionFilter.parse("$queue/q/b/#"), 1), 1);
    abandon("session", "a/#");
    abandon("member", "$share/g/c/#");
    publish("a/1", 1);
    publish("a/2", 1);
    publish("b/1", 3);
    publish("c/1", 1);

    assertThat(longest())
        .map(queue -> queue.name() + " " + queue.messages() + " " + state.oldestTopic(queue))
        .containsExactly("$queue/q/b/# 3 b/1", "session 2 a/1", "$share/g/c/# 1 c/1");
  }

  @Test
  void a_deleted_queue_is_not_confused_with_its_successor() throws MalformedPacket {
    abandon("session", "#");
    publish("old", 2);
    StoredQueue old = longest().getFirst();

    state.apply(new Command.EndSession("session"), 1);
    abandon("session", "#");
    publish("new", 1);

    assertThat(state.oldestTopic(old)).isNull();
    assertThat(longest()).map(StoredQueue::messages).containsExactly(1L);
  }

  @Test
  void a_search_visits_one_slice_and_remembers_the_largest_and_the_most_urgent_queues()
      throws MalformedPacket {
    int sessions = LongestQueues.SLICE + 1_000;
    for (int i = 0; i < sessions; i++) {
      abandon("c" + i, "all");
    }
    abandon("largest", "large");
    abandon("urgent", "small");
    publish("all", 2);
    publish("large", 3);
    publish("small", 1);

    for (int search = 0; search < 5; search++) {
      int[] visited = {0};
      List<StoredQueue> found =
          state.longestQueues(
              queue -> {
                visited[0]++;
                return queue.name().equals("urgent") ? 1 : 0;
              });

      assertThat(visited[0]).isLessThanOrEqualTo(LongestQueues.SLICE + 2 * LongestQueues.FOUND_MAX);
      assertThat(found).hasSizeBetween(LongestQueues.FOUND_MAX, 2 * LongestQueues.FOUND_MAX);
      if (search > 0) {
        assertThat(found.getFirst().name()).isEqualTo("largest");
        assertThat(found.getLast().name()).isEqualTo("urgent");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void the_queue_of_a_shared_group_is_deleted_once_no_member_is_connected(int messages)
      throws MalformedPacket {
    var drop = new Command.DropQueue(SubscriptionFilter.parse("$share/g/t"));
    abandon("away", "$share/g/t");
    connect("here", "$share/g/t");
    publish("t", messages);
    assertThat(state.apply(drop, 1)).isInstanceOf(Outcome.Refused.class);
    abandon("here", "$share/g/t");

    Outcome outcome = state.apply(drop, 1);
    state.commit(1);

    assertThat(outcome).isEqualTo(new Outcome.QueueDropped(messages));
    State restarted = State.open(tables, effects, _ -> {});
    assertThat(restarted.groupQueues("g")).isEmpty();
    assertThat(requireNonNull(restarted.keptSession("away")).subscriptions()).isEmpty();
    assertThat(restarted.sizes().queuedMessages()).isZero();
    assertThat(restarted.sizes().heapBytes()).isEqualTo(state.sizes().heapBytes());
  }
}
