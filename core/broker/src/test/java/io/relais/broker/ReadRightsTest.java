package io.relais.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Records;
import io.relais.storage.StoredSubscription;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadRightsTest {
  private final OneLoop node = new OneLoop();
  private final OneLoop.Connected client =
      node.connect("c", ProtocolVersion.MQTT_5, true, Properties.NONE);
  private final ReadRights rights = client.outbound.rights();
  private final ArrayDeque<Consumer<Verdict>> questions = new ArrayDeque<>();
  private int finished;

  @BeforeEach
  void usePolicy() {
    node.rules
        .policy()
        .set(
            new Policy() {
              @Override
              public Verdict mayConnect(Client who, Consumer<Verdict> later) {
                return Verdict.ALLOW;
              }

              @Override
              public Verdict mayPublish(
                  Client who, String topic, int qos, boolean retain, Consumer<Verdict> later) {
                return Verdict.ALLOW;
              }

              @Override
              public Verdict maySubscribe(
                  Client who, String filter, int qos, Consumer<Verdict> later) {
                if (filter.equals("throws")) {
                  throw new IllegalStateException();
                }
                questions.add(later);
                return Verdict.LATER;
              }

              @Override
              public boolean mayReceive(Client who, String topic) {
                throw new IllegalStateException();
              }
            });
    client.session.onPolicy();
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void review(String... filters) {
    var all =
        Stream.of(filters)
            .map(one -> new StoredSubscription(Records.filter(one), 1, false, false, 0, 0))
            .toList();
    rights.review(() -> all, () -> finished++);
    node.runTasks();
  }

  private void answer(Verdict... verdicts) {
    for (Verdict verdict : verdicts) {
      questions.remove().accept(verdict);
      node.runTasks();
    }
  }

  @Test
  void only_topics_of_allowed_subscriptions_pass_also_after_the_refused_one_has_ended() {
    review("#", "a/#", "$share/g/a/#");
    answer(Verdict.DENY, Verdict.ALLOW, Verdict.ALLOW);
    rights.onUnsubscribed(Records.filter("#"));
    rights.onUnsubscribed(Records.filter("a/#"));
    rights.onSubscribed(Records.filter("b"), true);

    assertThat(Stream.of("a/x", "b", "c").filter(rights::holdsBack)).containsExactly("c");
  }

  @Test
  void a_change_during_a_review_begins_it_again() {
    review("a");
    review("a");
    answer(Verdict.ALLOW);
    assertThat(finished).isZero();

    answer(Verdict.DENY);

    assertThat(finished).isOne();
    assertThat(rights.holdsBack("a")).isTrue();
  }

  @Test
  void a_permission_can_come_back() {
    review("a");
    answer(Verdict.DENY);
    review("a");
    answer(Verdict.ALLOW);

    assertThat(rights.ofQueued("a", true)).isEqualTo(Verdict.ALLOW);
  }

  @Test
  void an_answer_after_the_end_changes_nothing() {
    review("a");
    rights.end();
    answer(Verdict.ALLOW);

    assertThat(finished).isZero();
  }

  @Test
  void a_failed_review_ends_the_connection() {
    review("throws");

    assertThat(finished).isZero();
    assertThat(client.connection.endedWith).isEqualTo(ReasonCode.SERVER_BUSY);
  }

  @Test
  void a_failed_check_of_a_message_leaves_it_in_the_queue() throws MalformedPacket {
    rights.checkDelivery(true);

    client.outbound.onQueued(0, OneLoop.entry(0, OneLoop.message("a", 1, 0)));

    assertThat(client.received()).isEmpty();
    assertThat(node.lane.commands()).isEmpty();
    assertThat(client.connection.endedWith).isEqualTo(ReasonCode.SERVER_BUSY);
  }
}
