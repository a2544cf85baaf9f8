package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates several loops, whose tasks the test runs.
class MessageMemoryTest {
  private static final int BUDGET_BYTES = 8 << 20;
  private static final int MEBIBYTE = 1 << 20;

  private final NodeBudgets node = new NodeBudgets(4L * BUDGET_BYTES, false);
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<LoopBudgets> loops = new ArrayList<>();

  private static final class Session implements MessageMemory.Backlog {
    final MessageMemory memory;
    final ArrayDeque<Message> waiting = new ArrayDeque<>();
    int dropped;

    Session(MessageMemory memory) {
      this.memory = memory;
      memory.register(this);
    }

    boolean add(Message message) {
      Message held = memory.hold(message, 0);
      if (!memory.makeRoomFor(held)) {
        memory.release(held, 0);
        return false;
      }
      return waiting.add(held);
    }

    @Override
    public long bytes() {
      return waiting.stream().mapToLong(Message::bytes).sum();
    }

    @Override
    public void cutTo(long bytesMax) {
      for (long bytes = bytes(); bytes > bytesMax; dropped++) {
        bytes -= waiting.element().bytes();
        memory.release(waiting.remove(), 0);
      }
    }

    @Override
    public void onUnregistered() {
      assertThat(waiting).isEmpty();
    }
  }

  private MessageMemory newLoop() {
    loops.add(new LoopBudgets(node, tasks::add));
    return loops.getLast().messages();
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private long usedAfterTick() {
    loops.forEach(loop -> loop.onTick(1_000_000));
    return node.usage().messages();
  }

  private static byte[] payload(int bytes, int content) {
    byte[] payload = new byte[bytes];
    Arrays.fill(payload, (byte) content);
    return payload;
  }

  private static Message message(int bytes, int content) {
    return Message.of("t", payload(bytes, content), 1, false);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, MEBIBYTE})
  void a_message_counts_once_until_its_last_holder_on_any_loop_releases_it(int payloadBytes) {
    MessageMemory first = newLoop();
    MessageMemory second = newLoop();
    Message message = message(payloadBytes, 1);

    first.hold(message, 48);
    second.hold(message, 48);
    assertThat(usedAfterTick()).isEqualTo(message.bytes() + 2 * 48);

    first.release(message, 48);
    assertThat(usedAfterTick()).isEqualTo(message.bytes() + 48);
    second.release(message, 48);
    assertThat(usedAfterTick()).isZero();
  }

  @Test
  void equal_payloads_from_separate_reads_share_one_array() {
    MessageMemory memory = newLoop();

    byte[] sent = memory.beginSending(payload(MEBIBYTE, 1));

    assertThat(memory.hold(message(MEBIBYTE, 1), 0).payload()).isSameAs(sent);
    assertThat(memory.hold(message(MEBIBYTE, 2), 0).payload()).isNotSameAs(sent);
    assertThat(usedAfterTick()).isBetween(2L * MEBIBYTE, 2L * MEBIBYTE + 1_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 64})
  void one_session_can_use_the_whole_budget_whatever_the_number_of_loops(int count) {
    var session = new Session(Stream.generate(() -> newLoop()).limit(count).toList().getFirst());

    for (int i = 0; i < BUDGET_BYTES / message(1_000, 0).bytes(); i++) {
      assertThat(session.add(message(1_000, i))).isTrue();
    }

    assertThat(tasks).isEmpty();
  }

  @Test
  void messages_are_evicted_from_the_largest_backlog_even_on_another_loop() {
    var stalled = new Session(newLoop());
    var busy = new Session(newLoop());
    for (int i = 0; i < 75; i++) {
      stalled.add(message(100_000, i));
    }

    for (int i = 100; i < 120; i++) {
      assertThat(busy.add(message(100_000, i))).isTrue();
    }
    assertThat(busy.memory.isEvicting()).isTrue();
    runTasks();

    assertThat(busy.dropped).isZero();
    assertThat(stalled.dropped).isBetween(12, 18);
    assertThat(busy.memory.isEvicting()).isFalse();
    assertThat(usedAfterTick()).isLessThanOrEqualTo(BUDGET_BYTES);
  }

  @Test
  void new_messages_are_refused_if_the_eviction_falls_a_quarter_of_the_budget_behind() {
    var session = new Session(newLoop());

    for (int i = 0; i < 20; i++) {
      session.add(message(MEBIBYTE - 1_000, i));
    }

    assertThat(session.waiting).hasSize(11);
  }

  private static final class Client implements MessageMemory.Sender {
    int socketRoomBytes;
    int turns;

    @Override
    public boolean socketTakes(int bytes) {
      return bytes <= socketRoomBytes;
    }

    @Override
    public void onRoomToSend() {
      turns++;
    }
  }

  private static List<byte[]> sendToSlowClients(MessageMemory memory, int payloadBytes) {
    List<byte[]> sending = new ArrayList<>();
    for (int i = 0; memory.hasRoomToSend(payloadBytes); i++) {
      sending.add(memory.beginSending(payload(payloadBytes, i)));
    }
    return sending;
  }

  @Test
  void payloads_wait_for_their_turn_unless_they_are_being_sent_anyway() {
    MessageMemory memory = newLoop();
    List<byte[]> sending = sendToSlowClients(memory, MEBIBYTE);
    assertThat(sending).hasSize(4);
    assertThat(memory.requestToSend(payload(MEBIBYTE, 0), new Client())).isTrue();
    List<Client> waiting = Stream.generate(Client::new).limit(3).toList();
    waiting.forEach(
        client -> assertThat(memory.requestToSend(payload(MEBIBYTE, 9), client)).isFalse());
    memory.forget(waiting.getFirst());
    memory.onTick(10_000);
    assertThat(waiting).extracting(client -> client.turns).containsExactly(0, 0, 0);
    assertThat(memory.isRoomWanted(10_000)).isTrue();

    memory.endSending(sending.getFirst());
    memory.onTick(10_250);

    assertThat(waiting).extracting(client -> client.turns).containsExactly(0, 1, 0);
  }

  @Test
  void slow_downloads_leave_room_for_smaller_payloads() {
    MessageMemory memory = newLoop();
    sendToSlowClients(memory, MEBIBYTE);

    assertThat(memory.requestToSend(payload(200_000, 9), new Client())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {100_000, MEBIBYTE})
  void slow_downloads_leave_room_for_a_client_whose_socket_takes_the_payload(int payloadBytes) {
    MessageMemory memory = newLoop();
    sendToSlowClients(memory, payloadBytes);
    var slow = new Client();
    var fast = new Client();
    assertThat(memory.requestToSend(payload(payloadBytes, -1), slow)).isFalse();
    assertThat(memory.requestToSend(payload(payloadBytes, -2), fast)).isFalse();

    fast.socketRoomBytes = payloadBytes;
    memory.onTick(10_000);

    assertThat(List.of(slow.turns, fast.turns)).containsExactly(0, 1);
    assertThat(memory.requestToSend(payload(payloadBytes, -2), fast)).isTrue();
  }
}
