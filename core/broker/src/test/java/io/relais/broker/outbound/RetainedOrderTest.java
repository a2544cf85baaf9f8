package io.relais.broker.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.access.ByteBudget;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.StoredSubscription;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a subscriber with room for only one unacknowledged message, so that QoS 0 overtakes QoS 1.
/// Each test runs with a clean and a persistent session. The first letter of each payload is its
/// topic.
@ParameterizedClass
@ValueSource(booleans = {false, true})
class RetainedOrderTest {
  private final OneLoop node = new OneLoop(new OneLoop.Options(1, false, 100, 0));
  private final List<QueueEntry> queue = new ArrayList<>();
  private final OneLoop.Connected client;
  private final Subscription subscription;

  RetainedOrderTest(boolean persistent) throws MalformedPacket {
    client = node.connect("c", ProtocolVersion.MQTT_5, persistent, OneLoop.receiveMaximum(1));
    subscription = client.subscribe("#", 1);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static Message message(String payload, int qos, boolean retain) {
    return Message.of(payload.substring(0, 1), payload.getBytes(UTF_8), qos, retain);
  }

  /// Subscribes, as if these retained messages existed with QoS 1.
  private void subscribe(String... retained) throws MalformedPacket {
    var stored = new StoredSubscription(SubscriptionFilter.parse("#"), 1, false, false, 0, 0);
    if (client.session.isPersistent()) {
      client.outbound.retained().begin(List.of(stored), _ -> true, () -> {});
      List.of(retained).forEach(payload -> enqueue(message(payload, 1, true), true));
      node.lane.answer(new Outcome.RetainedQueued(List.of(), null, 0, retained.length));
    } else {
      for (String payload : retained) {
        client.outbound.retained().send(message(payload, 1, true), stored);
      }
    }
  }

  private void enqueue(Message message, boolean retainFlag) {
    queue.add(new QueueEntry(queue.size(), message, 1, retainFlag, QueueEntry.NO_IDS, false));
    client.outbound.onQueued(0, queue.getLast());
  }

  private void publish(String payload, int qos, boolean retain) {
    Message message = message(payload, qos, retain);
    if (!client.session.isPersistent()) {
      client.outbound.offer(client.outbound.deliveryOf(message), subscription);
    } else if (qos == 0) {
      client.outbound.onQueued(
          0, new QueueEntry(QueueEntry.NOT_QUEUED, message, 0, false, QueueEntry.NO_IDS, false));
    } else {
      enqueue(message, false);
    }
  }

  /// Acknowledges every message, and returns all payloads that the client receives.
  private List<String> acknowledgeAll() throws MalformedPacket {
    while (client.outbound.flow().inFlightMessages() > 0) {
      client.outbound.acks().onPuback(client.outbound.flow().inFlight(1).getFirst().packetId());
      while (node.lane.hasReads()) {
        node.lane.answerRead(queue);
      }
    }
    return client.payloads();
  }

  @Test
  void a_retained_value_for_a_new_subscription_is_left_out_after_a_newer_one()
      throws MalformedPacket {
    subscribe("a offline", "b offline", "c offline");
    publish("a online", 0, true);
    publish("b online", 0, true);
    assertThat(client.payloads()).containsExactly("a offline", "a online", "b online");

    assertThat(acknowledgeAll()).containsExactly("c offline");
    assertThat(
            node.lane.commands().stream()
                .mapToInt(command -> ((Command.Acknowledge) command).sequences().length)
                .sum())
        .isEqualTo(queue.size());
  }

  @Test
  void an_overtaken_live_message_is_delivered_and_followed_by_the_newest_value()
      throws MalformedPacket {
    subscribe("a fills the window");
    publish("b offline", 1, true);
    publish("b starting", 0, true);
    publish("b online", 0, true);
    publish("b asleep", 1, true);

    assertThat(acknowledgeAll())
        .containsExactly(
            "a fills the window", "b starting", "b online", "b offline", "b online", "b asleep");
  }

  @Test
  void messages_that_are_not_retained_neither_replace_nor_repeat_anything() throws MalformedPacket {
    subscribe("a fills the window", "b state");
    publish("c event", 1, false);
    publish("b event", 0, false);
    publish("c state", 0, true);

    assertThat(acknowledgeAll())
        .containsExactly("a fills the window", "b event", "c state", "b state", "c event");
  }

  @Test
  void a_value_that_has_not_changed_is_sent_once_for_each_message() throws MalformedPacket {
    subscribe("a fills the window", "b online");
    publish("b online", 0, true);

    assertThat(acknowledgeAll()).containsExactly("a fills the window", "b online", "b online");
  }

  @Test
  void the_newer_values_stay_within_their_budget_and_return_it() {
    var budget = new ByteBudget(1_000);
    var order = new RetainedOrder(budget);

    for (char topic = 'a'; topic <= 'z'; topic++) {
      order.onOvertaking(message(topic + " new", 0, true), 10);
    }

    assertThat(order.newerThan(message("a old", 1, true), 0)).isNull();
    assertThat(order.newerThan(message("z old", 1, true), 0)).isNotNull();
    order.forgetBefore(10);
    assertThat(order.isEmpty()).isTrue();
    assertThat(budget.taken()).isZero();
  }
}
