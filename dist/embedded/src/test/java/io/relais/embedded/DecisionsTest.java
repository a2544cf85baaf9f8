package io.relais.embedded;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Client;
import io.relais.spi.Message;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that nothing bypasses an authorizer, and that no data is lost when an authorizer fails.
class DecisionsTest {
  @RegisterExtension final Running running = new Running();
  private volatile String failing = "";
  private volatile String revoked = "";
  private Relais broker;

  @BeforeEach
  void start() {
    broker =
        running.start(
            Relais.builder()
                .authenticator((_, _, _) -> Authenticator.Decision.ACCEPT)
                .authorizer(
                    new Authorizer() {
                      @Override
                      public boolean mayPublish(
                          Client client, String topic, int qos, boolean retain) throws IOException {
                        failIfSelected("publish");
                        return !retain || "ann".equals(client.username());
                      }

                      @Override
                      public boolean maySubscribe(Client client, String filter, int qos)
                          throws IOException {
                        failIfSelected("subscribe");
                        return !client.clientId().equals(revoked)
                            && (filter.startsWith(client.username() + "/")
                                || filter.startsWith("$sparkplug"));
                      }
                    })
                .interceptor(
                    (_, message) -> {
                      failIfSelected("intercept");
                      return message;
                    }));
  }

  private void failIfSelected(String call) throws IOException {
    if (failing.equals(call)) {
      throw new IOException("the database restarts");
    }
  }

  private MqttSocket connect(String clientId, String user) {
    return connect(MQTT_5, clientId, user);
  }

  private MqttSocket connect(ProtocolVersion version, String clientId, String user) {
    MqttSocket socket = running.open(version);
    socket.connect(clientId, options -> options.persistent().username(user));
    return socket;
  }

  private void publish(String topic, String payload) {
    broker.publish(Message.of(topic, payload).withQos(1));
  }

  /// Asserts that `bob` receives only his own message. Queued messages keep their order, so if his
  /// own message arrives first, no other message was queued for him.
  private void assertReceivesOnlyOwnMessages(MqttSocket bob) {
    bob.subscribe("bob/#", 1);
    publish("ann/new", "secret");
    publish("bob/new", "own");
    assertThat(text(bob.receive())).isEqualTo("own");
  }

  @ParameterizedTest
  @CsvSource({
    "publish, MQTT_3_1_1, 1",
    "publish, MQTT_5, 2",
    "intercept, MQTT_3_1_1, 2",
    "intercept, MQTT_5, 1"
  })
  void a_message_without_a_decision_is_not_acknowledged(
      String call, ProtocolVersion version, int qos) {
    MqttSocket reader = connect("reader", "ann").subscribe("ann/#", 1);
    failing = call;
    connect(version, "device", "ann")
        .sendPublish("ann/t", "first try", qos, 1)
        .expectRefused(ReasonCode.SERVER_BUSY);
    failing = "";

    connect(version, "device", "ann").sendPublish("ann/t", "second try", qos, 1);

    assertThat(text(reader.receive())).isEqualTo("second try");
  }

  @ParameterizedTest
  @EnumSource
  void a_subscription_without_a_decision_is_not_answered(ProtocolVersion version) {
    failing = "subscribe";

    connect(version, "device", "ann")
        .sendSubscribe(1, "ann/#", 1)
        .expectRefused(ReasonCode.SERVER_BUSY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"publish", "intercept"})
  void a_will_without_a_decision_refuses_the_connection_instead_of_being_dropped(String call) {
    failing = call;

    assertThat(
            running.responseTo(
                options -> options.username("ann").will("ann/state", "offline", 1, true)))
        .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @Test
  void a_queue_is_kept_while_the_authorizer_fails_for_its_session() {
    connect("device", "ann").subscribe("ann/#", 1).disconnect();
    publish("ann/t", "queued");
    failing = "subscribe";

    assertThat(running.responseTo(options -> options.id("device").persistent().username("ann")))
        .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

    failing = "";
    assertThat(text(connect("device", "ann").receive())).isEqualTo("queued");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "$share/g/", "$queue/q/", "$exclusive/"})
  void another_user_gets_nothing_from_a_resumed_session(String prefix) {
    connect("device", "ann").subscribe(prefix + "ann/#", 1).disconnect();
    publish("ann/t", "queued");

    assertReceivesOnlyOwnMessages(connect("device", "bob"));
  }

  private void leaveMessageWithoutSubscription() {
    MqttSocket ann = connect("device", "ann").subscribe("ann/#", 1);
    publish("ann/t", "unacknowledged");
    ann.expectPublish();
    ann.unsubscribe("ann/#");
    ann.disconnect();
  }

  @Test
  void a_message_that_outlives_its_subscription_goes_only_to_a_user_who_may_read_it() {
    leaveMessageWithoutSubscription();
    assertThat(text(connect("device", "ann").expectPublish())).isEqualTo("unacknowledged");

    assertReceivesOnlyOwnMessages(connect("device", "bob"));
  }

  private void startWithRules() {
    broker =
        running.start(
            Relais.builder()
                .authenticator((_, _, _) -> Authenticator.Decision.ACCEPT)
                .yaml("authorization: {rules: [{effect: allow, filter: '%u/#'}]}"));
  }

  @Test
  void access_rules_also_check_a_message_that_outlives_its_subscription() {
    startWithRules();
    leaveMessageWithoutSubscription();

    assertReceivesOnlyOwnMessages(connect("device", "bob"));
  }

  @Test
  void a_member_whose_permission_was_revoked_takes_nothing_from_its_group() {
    connect("former", "ann").subscribe("$share/g/ann/#", 1).disconnect();
    revoked = "former";
    connect("former", "ann");

    assertOneWorkerGetsAllJobs();
  }

  @Test
  void a_member_that_the_access_rules_refuse_takes_nothing_from_its_group() {
    startWithRules();
    connect("former", "ann").subscribe("$share/g/ann/#", 1).disconnect();
    connect("former", "bob");

    assertOneWorkerGetsAllJobs();
  }

  private void assertOneWorkerGetsAllJobs() {
    MqttSocket worker = connect("worker", "ann").subscribe("$share/g/ann/#", 1);
    for (String job : List.of("a", "b", "c")) {
      publish("ann/jobs", job);
      assertThat(text(worker.receive())).isEqualTo(job);
    }
  }

  @Test
  void a_birth_is_retained_only_for_a_client_that_may_retain() {
    MqttSocket live = connect("live", "ann").subscribe("$sparkplug/#", 0);
    for (String user : List.of("adam", "ann")) {
      connect(user, user).publish("spBv1.0/g/NBIRTH/" + user, "\u0018\u0000", 1);
      assertThat(live.receive().topic()).endsWith(user);
    }

    MqttSocket late = connect("late", "ann").subscribe("$sparkplug/#", 0);

    assertThat(late.receive().topic()).endsWith("/ann"); // retained messages arrive in topic order
  }
}
