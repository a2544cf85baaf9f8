package io.relais.junit;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RelaisExtensionTest {
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(200);

  private static Clients clientsOf(URI uri) {
    return new Clients(
        new BrokerUnderTest.Elsewhere(new InetSocketAddress(uri.getHost(), uri.getPort())));
  }

  @Nested
  class OneBroker {
    @RegisterExtension
    final RelaisExtension relais =
        RelaisExtension.broker()
            .configure(
                builder ->
                    builder.yaml(
                        "authorization: {rules: [{effect: deny, filter: 'home/door'}, {effect: allow, filter: '#'}]}"));

    @Test
    void await_message_returns_each_message_once_even_if_it_arrived_earlier() {
      try (Clients clients = clientsOf(relais.uri())) {
        clients
            .connected(MQTT_5)
            .publish("a/1", "first", 1)
            .publish("b", "other", 1)
            .publish("a/2", "second", 1);

        assertThat(relais.awaitMessage("a/+").text()).isEqualTo("first");
        assertThat(relais.awaitMessage("a/+").text()).isEqualTo("second");
        relais.expectNoMessage("a/+", SHORT_TIMEOUT);
        assertThatThrownBy(() -> relais.awaitMessage("a/+", SHORT_TIMEOUT))
            .hasMessageStartingWith("No further message");
        assertThatThrownBy(() -> relais.expectNoMessage("b", SHORT_TIMEOUT))
            .hasMessageContaining("there is Message[b");
      }
    }

    @Test
    void a_timeout_explains_why_no_message_arrived() {
      assertThatThrownBy(() -> relais.awaitMessage("home/#", SHORT_TIMEOUT))
          .isInstanceOf(AssertionError.class)
          .hasMessage("No message to 'home/#' arrived within 200ms.\n  No client is connected.");
      try (Clients clients = clientsOf(relais.uri())) {
        clients
            .connected(MQTT_5, options -> options.id("lock"))
            .sendPublish("home/door", "open", 1, 1)
            .expect(Packet.Puback.class);
        clients
            .connected(MQTT_5, options -> options.id("lamp"))
            .publish("Home/lamp", "on", 1)
            .subscribe("lamp/sett", 0);
        clients
            .open(MQTT_5)
            .sendConnect("$bridge/x", options -> options)
            .expect(Packet.Connack.class);

        assertThatThrownBy(() -> relais.awaitMessage("home/#", SHORT_TIMEOUT))
            .hasMessageContainingAll(
                "A message from 'lock' to 'home/door' was refused: rule 1 of 2 decides: {\"effect\":\"deny\"",
                "'lamp' has published to 'Home/lamp', which does not match.",
                "'$bridge/x' was not allowed to connect: client IDs that begin with",
                "'lamp' has subscribed to 'lamp/sett'.",
                "Connected: lamp, lock.");
      }
    }

    @Test
    void a_refused_publish_is_still_explained_after_a_client_without_an_id_disconnects() {
      try (Clients clients = clientsOf(relais.uri())) {
        MqttSocket client = clients.connected(MQTT_5, options -> options.id(""));
        client.sendPublish("home/door", "open", 1, 1).expect(Packet.Puback.class);

        client.disconnect();

        await()
            .untilAsserted(
                () ->
                    assertThat(relais.node(0).explain("home/#"))
                        .contains("'(no client ID)' to 'home/door' was refused: rule 1 of 2"));
      }
    }

    @Test
    void a_dropped_client_gets_no_disconnect_packet_and_its_will_is_published() {
      try (Clients clients = clientsOf(relais.uri())) {
        MqttSocket client =
            clients.connected(
                MQTT_5, options -> options.id("lamp").will("status", "gone", 1, false));
        relais.awaitClient("lamp");

        relais.drop("lamp");

        client.expectClosed();
        assertThat(relais.awaitMessage("status").text()).isEqualTo("gone");
        assertThatThrownBy(() -> relais.drop("lamp"))
            .hasMessageContaining("'lamp' was connected, and has disconnected");
      }
    }
  }

  @Nested
  class OwnListeners {
    @RegisterExtension
    final RelaisExtension relais =
        RelaisExtension.broker()
            .configure(
                builder ->
                    builder.yaml(
                        "listeners: [{bind: '127.0.0.1:0', transport: websocket}, {bind: '127.0.0.1:0'}]"));

    @Test
    void configured_listeners_keep_their_ports_after_a_restart() {
      List<URI> before = relais.node(0).listeners();

      relais.restart();

      assertThat(before).extracting(URI::getScheme).containsExactly("ws", "tcp");
      assertThat(relais.node(0).listeners()).isEqualTo(before);
    }
  }

  @Nested
  class OnDisk {
    @RegisterExtension final RelaisExtension relais = RelaisExtension.broker().onDisk();

    @Test
    void a_session_and_its_messages_survive_a_restart() {
      try (Clients clients = clientsOf(relais.uri())) {
        clients
            .connected(MQTT_5, options -> options.id("away").persistent())
            .subscribe("jobs", 1)
            .disconnect();
        relais.awaitSubscriber("jobs");
        relais.publish("jobs", "one");

        relais.restart();

        assertThat(
                text(
                    clients
                        .connected(MQTT_5, options -> options.id("away").persistent())
                        .receive()))
            .isEqualTo("one");
      }
    }
  }

  @Nested
  @Tag("modules")
  class Cluster {
    @RegisterExtension final RelaisExtension relais = RelaisExtension.cluster();

    @Test
    void surviving_nodes_have_the_messages_that_a_killed_node_acknowledged() {
      try (Clients first = clientsOf(relais.uri());
          Clients last = clientsOf(relais.uris().getLast())) {
        MqttSocket client =
            first.connected(MQTT_5).timeout(Duration.ofMinutes(1)).publishRetained("kept", "x", 1);
        assertThat(relais.awaitMessage("kept").text()).isEqualTo("x");

        relais.kill(0);

        client.expectClosed();
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(
                () ->
                    assertThat(text(last.connected(MQTT_5).subscribe("kept", 1).receive()))
                        .isEqualTo("x"));
        relais.expectNoMessage("kept", SHORT_TIMEOUT);
        relais.startKilled();
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(
                () ->
                    assertThat(text(first.connected(MQTT_5).subscribe("kept", 1).receive()))
                        .isEqualTo("x"));
        assertThat(Thread.getDefaultUncaughtExceptionHandler()).isNull();
      }
    }
  }
}
