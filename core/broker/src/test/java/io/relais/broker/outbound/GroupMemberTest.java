package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.count.Counter;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a shared subscription that has no queue.
class GroupMemberTest {
  private final OneLoop node = new OneLoop(new OneLoop.Options(100, false, 1_000, 0));

  @AfterEach
  void close() {
    node.close();
  }

  private OneLoop.Connected member(String name, Properties connect) throws MalformedPacket {
    var member = node.connect(name, ProtocolVersion.MQTT_5, false, connect);
    member.subscribe("$share/g/t", 2);
    return member;
  }

  private void publish(int count, int qos) {
    IntStream.range(0, count).forEach(i -> node.publish("job " + i, qos));
  }

  private void pass(long millis) {
    node.advanceTime(millis);
    node.runTasks();
  }

  @Test
  void the_members_that_can_take_the_messages_share_them_evenly() throws MalformedPacket {
    node.denyMessages(member("denied", Properties.NONE));
    member("small", Properties.builder().add(Property.MAXIMUM_PACKET_SIZE, 10).build());
    var first = member("first", Properties.NONE);
    var other = member("other", Properties.NONE);

    publish(12, 1);

    assertThat(first.payloads()).hasSize(6);
    assertThat(other.payloads()).hasSize(6);
  }

  @Test
  void a_message_that_no_member_may_read_is_dropped_once() throws MalformedPacket {
    node.denyMessages(member("first", Properties.NONE));
    node.denyMessages(member("other", Properties.NONE));

    publish(1, 1);
    node.runTasks();

    assertThat(node.count(Counter.DROPPED_NOT_AUTHORIZED)).isOne();
  }

  @Test
  void messages_that_wait_behind_a_busy_member_move_to_an_idle_one() throws MalformedPacket {
    var busy = member("busy", OneLoop.receiveMaximum(1));
    publish(8, 1);
    var idle = member("idle", OneLoop.receiveMaximum(1));
    pass(WorkSharing.WAIT_MILLIS - 1);
    assertThat(idle.payloads()).isEmpty();

    List<String> received = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      pass(WorkSharing.WAIT_MILLIS);
      while (received.addAll(idle.payloads())) {
        idle.outbound.acks().onPuback(received.size());
      }
    }

    assertThat(busy.payloads()).containsExactly("job 0");
    assertThat(received)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(1, 8).mapToObj(i -> "job " + i).toList());
  }

  @Test
  void messages_do_not_move_to_a_member_that_is_busy_or_may_not_read_them() throws MalformedPacket {
    node.denyMessages(member("denied", Properties.NONE));
    var busy = member("busy", OneLoop.receiveMaximum(1));
    publish(8, 1);
    var other = member("other", Properties.NONE);
    publish(2, 1);
    int waiting = busy.outbound.waitingMessages();

    pass(WorkSharing.WAIT_MILLIS);

    assertThat(other.payloads()).isNotEmpty();
    assertThat(busy.outbound.waitingMessages()).isEqualTo(waiting);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void waiting_messages_go_to_another_member_when_theirs_loses_access(int qos)
      throws MalformedPacket {
    var first = member("first", Properties.NONE);
    first.connection.setBlocked(true);
    publish(2, qos);
    var reader = member("reader", Properties.NONE);

    node.denyMessages(first);
    first.connection.setBlocked(false);
    first.outbound.drain();

    assertThat(reader.payloads()).containsExactly("job 0", "job 1");
  }
}
