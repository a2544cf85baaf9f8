package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.StoredSubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RetainedSenderTest {
  private static final int MEMORY_BYTES = 4 << 20;

  private final OneLoop node = new OneLoop(null, MEMORY_BYTES);

  @AfterEach
  void close() {
    node.close();
  }

  private OneLoop.Connected connect(boolean persistent, Properties properties) {
    return node.connect("c", ProtocolVersion.MQTT_5, persistent, properties);
  }

  private static void subscribe(OneLoop.Connected client, List<String> filters)
      throws MalformedPacket {
    client.outbound.retained().begin(subscriptions(filters), _ -> true, () -> {});
  }

  private static List<StoredSubscription> subscriptions(List<String> filters)
      throws MalformedPacket {
    List<StoredSubscription> subscriptions = new ArrayList<>();
    for (String filter : filters) {
      subscriptions.add(
          new StoredSubscription(SubscriptionFilter.parse(filter), 1, false, false, 0, 0));
    }
    return subscriptions;
  }

  /// Stores `count` retained messages, each with its topic as the payload, and returns the topics.
  private List<String> retain(String prefix, int count, int qos) {
    List<String> topics =
        IntStream.range(0, count).mapToObj(i -> prefix + "/%04d".formatted(i)).toList();
    topics.forEach(topic -> node.retain(topic, topic, qos));
    return topics;
  }

  @Test
  void five_hundred_filters_need_one_read() throws MalformedPacket {
    List<String> topics = retain("a", 500, 0);
    var client = connect(false, Properties.NONE);

    subscribe(client, topics.reversed());

    assertThat(node.answerRetainedReads()).isOne();
    assertThat(client.payloads()).isEqualTo(topics.reversed());
  }

  @Test
  void each_repeated_subscribe_gets_the_retained_messages_again() throws MalformedPacket {
    retain("a", 1, 0);
    retain("b", 1, 0);
    var client = connect(false, Properties.NONE);

    for (String filter : List.of("b/+", "a/+", "a/+", "b/+", "a/+")) {
      subscribe(client, List.of(filter));
    }
    node.answerRetainedReads();

    assertThat(client.payloads()).containsExactly("b/0000", "a/0000", "b/0000", "a/0000", "a/0000");
    assertThat(client.outbound.retained().isDone()).isTrue();
  }

  @Test
  void unsubscribing_cancels_the_repetitions() throws MalformedPacket {
    retain("a", 1, 0);
    retain("b", 1, 0);
    var client = connect(false, Properties.NONE);
    subscribe(client, List.of("b/+"));
    subscribe(client, List.of("a/+", "a/+"));

    client.outbound.retained().stop(SubscriptionFilter.parse("a/+"));
    node.answerRetainedReads();

    assertThat(client.payloads()).containsExactly("b/0000");
    assertThat(client.outbound.retained().isDone()).isTrue();
  }

  @Test
  void filters_stay_in_order_when_a_page_ends_in_the_middle_of_a_filter() throws MalformedPacket {
    List<String> topics = new ArrayList<>(retain("b", 700, 0));
    topics.addAll(retain("a", 700, 0));
    topics.addAll(retain("c", 1, 0));
    var client = connect(false, Properties.NONE);

    subscribe(client, List.of("b/+", "none", "a/#", "c/+"));

    assertThat(node.answerRetainedReads()).isEqualTo(2);
    assertThat(client.payloads()).isEqualTo(topics);
  }

  @Test
  void while_memory_is_short_messages_are_read_again_instead_of_waiting_for_the_client()
      throws MalformedPacket {
    List<String> topics = retain("a", 9, 1);
    node.holdElsewhere(MEMORY_BYTES / 8);
    var client = connect(false, OneLoop.receiveMaximum(1));
    subscribe(client, List.of("a/+"));

    for (int i = 0; i < topics.size(); i++) {
      assertThat(node.answerRetainedReads()).isOne();
      assertThat(client.outbound.waitingMessages()).isZero();
      assertThat(client.payloads()).containsExactly(topics.get(i));
      client.outbound.acks().onPuback(i + 1);
    }

    assertThat(client.outbound.retained().isDone()).isTrue();
  }

  @Test
  void a_persistent_session_submits_the_commands_for_one_page_together() throws MalformedPacket {
    List<String> filters = new ArrayList<>(retain("a", 500, 1));
    retain("b", 700, 1);
    filters.addAll(List.of("b/+", "later"));

    subscribe(connect(true, Properties.NONE), filters);
    node.answerRetainedReads();

    assertThat(node.lane.commands())
        .hasSize(501)
        .hasOnlyElementsOfType(Command.QueueRetained.class);
  }

  @Test
  void nothing_is_queued_for_filters_that_were_unsubscribed_during_the_read()
      throws MalformedPacket {
    var client = connect(true, Properties.NONE);
    var isSubscribed = new AtomicBoolean(true);
    client
        .outbound
        .retained()
        .begin(subscriptions(retain("a", 2, 1)), _ -> isSubscribed.get(), () -> {});

    isSubscribed.set(false);
    node.answerRetainedReads();

    assertThat(node.lane.commands()).isEmpty();
  }

  @Test
  void qos_0_messages_that_an_outcome_omits_are_read_separately() throws MalformedPacket {
    node.retain("a/0", "direct", 0);
    node.retain("a/1", "queued", 1);
    var client = connect(true, Properties.NONE);
    subscribe(client, List.of("a/+"));

    node.lane.answer(new Outcome.RetainedQueued(List.of(), null, 0, 0).withoutDirect());
    node.answerRetainedReads();

    assertThat(client.payloads()).containsExactly("direct");
    assertThat(node.lane.commands()).isEmpty();
  }
}
