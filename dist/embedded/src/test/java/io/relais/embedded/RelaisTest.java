package io.relais.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.relais.api.Channel;
import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.spi.Message;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RelaisTest {
  @RegisterExtension final Running running = new Running();

  private final BlockingQueue<Message> received = new LinkedBlockingQueue<>();

  private Message next() throws InterruptedException {
    return Objects.requireNonNull(received.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void by_default_the_broker_listens_on_one_free_port_and_has_no_dashboard() {
    Relais first = running.start(Relais.builder());
    Relais second = running.start(Relais.builder());

    assertThat(first.listeners()).containsExactly(URI.create("tcp://127.0.0.1:" + first.port()));
    assertThat(second.port()).isNotEqualTo(first.port());
    assertThat(first.dashboard()).isEmpty();
    assertThat(Path.of("data")).doesNotExist();
  }

  @Test
  void the_error_for_a_port_in_use_suggests_a_builder_call_for_another_port() {
    Relais first = running.start(Relais.builder().port(ServerProcess.freePort()));
    RelaisBuilder second = Relais.builder().port(first.port());

    String message = String.valueOf(catchThrowable(second::start).getMessage());

    assertThat(message).contains("a running mosquitto or another Relais").doesNotContain("--set");
    Matcher call = Pattern.compile("\\.set\\(\"(.+?)\", \"(.+?)\"\\)").matcher(message);
    assertThat(call.find()).as(message).isTrue();
    assertThat(running.start(second.set(call.group(1), call.group(2))).port())
        .isNotEqualTo(first.port());
  }

  @Test
  void a_message_keeps_its_properties_on_the_way_to_a_client_and_back() throws Exception {
    Relais broker = running.start(Relais.builder());
    MqttSocket client = running.connected("echo").subscribe("out", 1);
    broker.subscribe("in", received::add);
    Message sent =
        Message.of("out", "é")
            .withQos(1)
            .withContentType("text/plain")
            .withResponseTopic("in")
            .withCorrelationData(new byte[] {7})
            .withUserProperty("a", "1")
            .withUserProperty("a", "2");

    broker.publish(sent);
    Packet.Publish got = client.receive();
    client.send(new Packet.Publish(false, 1, false, "in", 1, got.properties(), got.payload()));

    assertThat(next()).isEqualTo(sent.withTopic("in"));
  }

  @Test
  void a_subscription_gets_retained_messages_first_and_nothing_after_it_is_closed()
      throws Exception {
    Relais broker = running.start(Relais.builder());
    IntStream.range(0, 250)
        .forEach(i -> broker.publish(Message.of("kept/" + i, "old").withRetain(true)));

    try (var _ = broker.subscribe("kept/#", received::add)) {
      broker.publish("kept/0", "new");
      for (int i = 0; i < 250; i++) {
        assertThat(next().text()).isEqualTo("old");
      }
      assertThat(next().text()).isEqualTo("new");
    }
    broker.publish("kept/0", "late");
    broker.close();

    assertThat(received).isEmpty();
  }

  @Test
  void alarms_and_their_channels_need_no_dashboard() throws Exception {
    Relais broker = running.start(Relais.builder());
    broker.subscribe("$events/alarm/raised", received::add);
    broker.subscribe("phone", received::add);
    broker.putChannel("phone", channelTo("phone"));

    running.connected("sensor").publish("home\r", "1", 1);

    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> received.stream().anyMatch(alarm -> alarm.text().contains("control-characters")));
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> received.stream().anyMatch(message -> message.topic().equals("phone")));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> broker.putChannel("phone", channelTo("$SYS")))
        .withMessageContaining("must not begin with $");
  }

  private static Channel channelTo(String topic) {
    return new Channel(null, Channel.Kind.MQTT, null, topic, null, null, null, null, true, null);
  }

  @Test
  void a_message_just_before_the_close_arrives_once() {
    for (int round = 1; round <= 30; round++) {
      try (Relais broker = Relais.builder().start()) {
        broker.subscribe("home/#", received::add);
        broker.publish(Message.of("home/kitchen", "21.5").withRetain(true));
      }

      assertThat(received).hasSize(round);
    }
  }

  @Test
  void set_accepts_lists_and_sections_but_rejects_values_without_a_string_form() {
    RelaisBuilder builder =
        Relais.builder()
            .yaml(
                "authorization: {rules: [{effect: allow, filter: a}, {effect: allow, filter: b}]}")
            .set("authorization.rules", List.of(Map.of("effect", "allow", "filter", "c,d")));

    running.start(builder);

    MqttSocket client = running.connected("a");
    assertThat(Running.responseTo(client, "c,d", "x").reason().isError()).isFalse();
    assertThat(Running.responseTo(client, "b", "x").reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    assertThatThrownBy(() -> builder.set("admin.password", "secret".toCharArray()))
        .hasMessageStartingWith("admin.password is a char[]; use a string");
  }

  @Test
  void a_second_file_does_not_replace_the_first() {
    RelaisBuilder builder = Relais.builder().configFile(Path.of("relais.yaml"));

    assertThatThrownBy(() -> builder.yaml("store: memory")).hasMessageContaining("only once");
  }

  @Test
  void a_listener_that_throws_gets_the_next_message() throws Exception {
    Relais broker = running.start(Relais.builder());
    broker.subscribe(
        "t",
        message ->
            received.add(message.withPayload(Integer.toString(Integer.parseInt(message.text())))));

    broker.publish("t", "no number");
    broker.publish("t", "2");

    assertThat(next().text()).isEqualTo("2");
  }

  @Test
  void a_slow_listener_misses_messages_and_its_subscription_counts_them() {
    Relais broker = running.start(Relais.builder().memoryBytes(16 << 20));
    var go = new CompletableFuture<Boolean>();
    Subscription slow =
        broker.subscribe("t", message -> received.add(message.withRetain(go.join())));

    IntStream.range(0, 100).forEach(_ -> broker.publish(Message.of("t", new byte[100_000])));
    go.complete(true);
    broker.close();

    assertThat(slow.dropped()).isBetween(70L, 80L).isEqualTo(100 - received.size());
  }

  @Test
  void invalid_topics_oversized_payloads_and_publishing_after_close_are_refused() {
    Relais broker = running.start(Relais.builder().maxPayloadBytes(4));

    assertThatThrownBy(() -> broker.publish("a/#", "x"))
        .hasMessageContaining("The topic is invalid");
    assertThatThrownBy(() -> broker.publish("a", "12345")).hasMessageContaining("the limit is 4");
    assertThatThrownBy(() -> broker.publish("$SYS/a", "x")).hasMessageContaining("only the broker");
    assertThatThrownBy(() -> broker.subscribe("a/#/b", received::add))
        .hasMessageContaining("is not a topic filter");
    broker.close();
    assertThatThrownBy(() -> broker.publish("a", "x")).hasMessage("The broker is closed");
  }

  @Test
  void builder_methods_override_yaml_and_yaml_overrides_the_defaults() {
    Relais broker =
        running.start(
            Relais.builder()
                .set("limits.topic-alias", 3)
                .yaml(
                    """
        limits: {topic-alias: 9, receive-maximum: 7}
        listeners:
          - bind: 127.0.0.1:0
          - {bind: "127.0.0.1:0", transport: websocket}
        """));

    var connackProperties = running.open().connect("a").properties();

    assertThat(connackProperties.intValue(Property.TOPIC_ALIAS_MAXIMUM, 0)).isEqualTo(3);
    assertThat(connackProperties.intValue(Property.RECEIVE_MAXIMUM, 0)).isEqualTo(7);
    assertThat(broker.listeners().getLast()).hasScheme("ws").hasPath("/mqtt");
  }

  @Test
  void all_configuration_errors_are_reported_at_once() {
    RelaisBuilder builder =
        Relais.builder().set("limits.queue-mesages", 1).yaml("mqtt:\n  max-qos: 7");

    assertThatThrownBy(builder::start)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(
            "YAML:2:3: mqtt.max-qos is 7", "did you mean limits.queue-messages?")
        .hasMessageNotContaining("--set");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "data: target/unused | io.relais:relais-rocksdb",
        "admin: {bind: '127.0.0.1:0'} | io.relais:relais-admin",
        "{node: {id: a}, cluster: {members: {a: '127.0.0.1:7883'}}} | io.relais:relais-raft",
        "telemetry: {rules: {a: {filter: a}}} | io.relais:relais-history",
        "bridges: {a: {url: 'mqtt://127.0.0.1'}} | io.relais:relais-bridge",
        "telemetry: {sinks: {a: {type: kafka}}} | io.relais:relais-kafka",
        "telemetry: {sinks: {a: {type: influxdb}}} | io.relais:relais-http",
        "authentication: {ldap: {url: a}} | io.relais:relais-ldap",
        "interceptors: {stamp: {}} | interceptors.stamp needs a plugin"
      })
  void a_feature_without_its_dependency_says_what_to_add(String yaml, String advice) {
    assertThatThrownBy(Relais.builder().yaml(yaml)::start).hasMessageContaining(advice);
  }

  @Test
  void once_a_user_is_configured_all_other_logins_are_refused() {
    running.start(Relais.builder().user("ann", "secret"));

    assertThat(running.responseTo(options -> options.username("ann").password("secret")))
        .isEqualTo(ReasonCode.SUCCESS);
    assertThat(running.responseTo(options -> options.username("ann").password("wrong")))
        .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(running.responseTo(options -> options.username("bob").password("secret")))
        .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(running.responseTo(options -> options)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
  }

  @Test
  void the_broker_changes_no_system_properties_and_leaves_no_thread_behind() {
    // makes the JDK set user.timezone before the properties are copied
    var _ = ZoneId.systemDefault();
    var properties = new HashMap<>(System.getProperties());
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    Relais broker =
        running.start(Relais.builder().user("ann", "secret").interceptor((_, message) -> message));
    broker.subscribe("#", received::add);
    MqttSocket client = running.open();
    client.connect("a", options -> options.username("ann").password("secret"));
    client.publish("t", "x", 1).disconnect();

    assertThatThrownBy(Relais.builder().port(broker.port())::start)
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining(Integer.toString(broker.port()));
    broker.close();

    await()
        .untilAsserted(
            () ->
                assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !before.contains(thread))
                    .extracting(Thread::getName)
                    .allMatch(
                        name ->
                            name.matches(
                                "awaitility.*|ForkJoinPool.*|VirtualThread.*|.*-Poller.*|MasterPoller")));
    assertThat(System.getProperties()).containsExactlyInAnyOrderEntriesOf(properties);
  }
}
