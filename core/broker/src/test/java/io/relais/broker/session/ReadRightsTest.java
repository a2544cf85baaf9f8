package io.relais.broker.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.access.BackgroundCheck;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.outbound.ReadRights;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Records;
import io.relais.storage.StoredSubscription;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadRightsTest {
  private static final Packet.Will WILL =
      new Packet.Will("will", new byte[0], 0, false, Properties.NONE);

  private final OneLoop node = new OneLoop();
  private final OneLoop.Connected client =
      node.connect("c", ProtocolVersion.MQTT_5, true, Properties.NONE);
  private final ReadRights rights = client.outbound.rights();
  private final ArrayDeque<Consumer<Verdict>> pendingChecks = new ArrayDeque<>();
  private final SessionRecheck.Queues queues =
      new SessionRecheck.Queues(RecheckQueue.SLOTS, () -> 0);
  private int finished;

  @BeforeEach
  void usePolicy() {
    node.rules
        .policy()
        .set(
            new Policy() {
              @Override
              public Verdict mayConnect(Client checkedClient, Consumer<Verdict> later) {
                return Verdict.ALLOW;
              }

              @Override
              public Verdict mayPublish(
                  Client checkedClient,
                  String topic,
                  int qos,
                  boolean retain,
                  Consumer<Verdict> later) {
                pendingChecks.add(later);
                return Verdict.LATER;
              }

              @Override
              public Verdict maySubscribe(
                  Client checkedClient, String filter, int qos, Consumer<Verdict> later) {
                if (filter.equals("throws")) {
                  throw new IllegalStateException();
                }
                pendingChecks.add(later);
                return Verdict.LATER;
              }

              @Override
              public boolean mayReceive(Client checkedClient, String topic) {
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
    rights.review(
        subscriptions(filters),
        ReadRights.Scope.RECHECK,
        isDecided -> finished += isDecided ? 1 : 0);
    node.runTasks();
  }

  private SessionRecheck recheck(String... filters) {
    return new SessionRecheck(
        client.session, rights, null, subscriptions(filters), () -> finished++, queues);
  }

  private void passRetryTime() {
    node.advanceTime(SessionRecheck.RETRY_MILLIS);
    node.runTasks();
  }

  private static Supplier<List<StoredSubscription>> subscriptions(String... filters) {
    var all =
        Stream.of(filters)
            .map(filter -> new StoredSubscription(Records.filter(filter), 1, false, false, 0, 0))
            .toList();
    return () -> all;
  }

  private void respond(Verdict... verdicts) {
    for (Verdict verdict : verdicts) {
      pendingChecks.remove().accept(verdict);
      node.runTasks();
    }
  }

  @Test
  void only_topics_of_allowed_subscriptions_pass_even_after_the_denied_one_is_removed() {
    review("#", "a/#", "$share/g/a/#");
    respond(Verdict.DENY, Verdict.ALLOW, Verdict.ALLOW);
    rights.onUnsubscribed(Records.filter("#"));
    rights.onUnsubscribed(Records.filter("a/#"));
    rights.onSubscribed(Records.filter("b"), true);

    assertThat(Stream.of("a/x", "b", "c").filter(rights::holdsBack)).containsExactly("c");
  }

  @Test
  void a_policy_change_during_a_review_restarts_the_review() {
    review("a");
    rights.onPolicy();
    respond(Verdict.ALLOW);
    assertThat(finished).isZero();

    respond(Verdict.DENY);

    assertThat(finished).isOne();
    assertThat(rights.holdsBack("a")).isTrue();
  }

  @Test
  void a_revoked_permission_can_be_granted_again() {
    review("a");
    respond(Verdict.DENY);
    review("a");
    respond(Verdict.ALLOW);

    assertThat(rights.authorizeQueued("a", true)).isEqualTo(Verdict.ALLOW);
  }

  @Test
  void only_a_denied_subscription_is_retried_until_it_is_allowed_even_through_a_failure() {
    recheck("a", "b").request(false);
    respond(Verdict.ALLOW, Verdict.DENY);

    passRetryTime();
    respond(Verdict.FAILED);
    assertThat(Stream.of("a", "b").filter(rights::holdsBack)).containsExactly("b");
    passRetryTime();
    respond(Verdict.ALLOW);
    passRetryTime();

    assertThat(rights.holdsBack("b")).isFalse();
    assertThat(pendingChecks).isEmpty();
    assertThat(client.connection.endedWith).isNull();
  }

  @Test
  void a_denied_will_is_retried_and_the_last_decision_counts_at_the_end() {
    var will = new WillRights(WILL);
    new SessionRecheck(client.session, rights, will, List::of, () -> {}, queues).request(false);
    respond(Verdict.DENY);
    assertThat(will.mayPublish(client.session)).isFalse();
    assertThat(pendingChecks.remove()).isEqualTo(BackgroundCheck.CACHE_ONLY);

    passRetryTime();
    respond(Verdict.ALLOW);

    assertThat(will.mayPublish(client.session)).isTrue();
  }

  @Test
  void a_request_during_a_recheck_causes_one_more() {
    SessionRecheck recheck = recheck("a");
    recheck.request(false);

    recheck.request(true);
    recheck.request(false);
    respond(Verdict.ALLOW, Verdict.DENY);

    assertThat(pendingChecks).isEmpty();
    assertThat(rights.holdsBack("a")).isTrue();
  }

  @Test
  void an_urgent_recheck_and_a_retry_do_not_wait_for_the_recheck_of_all_clients() {
    // this task never finishes, so it blocks the queue that is used for rechecking all clients
    queues.bulk().add(_ -> {});
    SessionRecheck recheck = recheck("a");
    recheck.request(false);
    assertThat(pendingChecks).isEmpty();

    recheck.request(true);
    respond(Verdict.DENY);
    assertThat(rights.holdsBack("a")).isTrue();

    passRetryTime();
    respond(Verdict.ALLOW);
    assertThat(rights.holdsBack("a")).isFalse();
  }

  @Test
  void a_session_that_ends_during_its_recheck_frees_the_slot_and_is_not_retried() {
    recheck("a").request(false);
    var next = new AtomicBoolean();
    queues.bulk().add(_ -> next.set(true));

    client.session.end();
    rights.end();
    respond(Verdict.DENY);
    passRetryTime();

    assertThat(next).isTrue();
    assertThat(pendingChecks).isEmpty();
  }

  @Test
  void a_verdict_after_the_session_has_ended_is_ignored() {
    review("a");
    rights.end();
    respond(Verdict.ALLOW);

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
