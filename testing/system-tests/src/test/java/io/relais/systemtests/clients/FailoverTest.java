package io.relais.systemtests.clients;

import static io.relais.systemtests.cluster.ProcessCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Clients that know the addresses of all nodes continue by themselves when their node is killed.
@Tag("servers")
class FailoverTest {
  private static final String TOPIC = "orders";

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final List<AutoCloseable> clients = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable client : clients) {
      client.close();
    }
  }

  @Test
  void clients_find_their_sessions_on_another_node() throws Exception {
    cluster.create("n1", "n2", "n3");
    List<Integer> ports =
        Stream.of("n1", "n2", "n3").map(name -> cluster.node(name).tcp().getPort()).toList();
    Map<String, Arrivals> all =
        Map.of("paho", paho(ports), "hivemq", hiveMq(ports), "mqtt-js", mqttJs(ports));
    for (String client : all.keySet()) {
      assertThat(cluster.api("n1").get("/api/v1/clients/" + client).text("node"))
          .as(client)
          .isEqualTo("n1");
    }
    MqttSocket publisher =
        cluster.connect("n3", "publisher", how -> how).publish(TOPIC, "before", 1);

    cluster.kill("n1");
    publisher.publish(TOPIC, "after", 1);

    all.forEach(
        (client, arrivals) -> {
          Set<String> got = new LinkedHashSet<>(); // QoS 1 may repeat a message
          await()
              .atMost(PATIENCE)
              .untilAsserted(
                  () -> {
                    arrivals
                        .drain()
                        .forEach(message -> got.add(new String(message.payload(), UTF_8)));
                    assertThat(got).as(client).containsExactly("before", "after");
                  });
        });
  }

  private Arrivals paho(List<Integer> ports) throws MqttException {
    String[] servers = ports.stream().map(port -> "tcp://127.0.0.1:" + port).toArray(String[]::new);
    var options = new MqttConnectOptions();
    options.setServerURIs(servers);
    options.setAutomaticReconnect(true);
    options.setCleanSession(false);
    var client = new MqttClient(servers[0], "paho", new MemoryPersistence());
    client.connect(options);
    clients.add(
        () -> {
          client.disconnectForcibly(1, 1, false);
          client.close(true);
        });
    var arrivals = new Arrivals();
    client.subscribe(
        TOPIC,
        1,
        (topic, message) -> arrivals.add(new Message(topic, message.getPayload(), 1, false)));
    return arrivals;
  }

  /// This library has no list of servers. Its reconnector takes the next address instead.
  private Arrivals hiveMq(List<Integer> ports) {
    var attempts = new AtomicInteger();
    var isWanted = new AtomicBoolean(true);
    Mqtt5BlockingClient client =
        Mqtt5Client.builder()
            .identifier("hivemq")
            .serverHost("127.0.0.1")
            .serverPort(ports.getFirst())
            .addDisconnectedListener(
                end ->
                    end.getReconnector()
                        .reconnect(isWanted.get())
                        .delay(500, TimeUnit.MILLISECONDS)
                        .resubscribeIfSessionExpired(false)
                        .transportConfig()
                        .serverPort(ports.get(attempts.incrementAndGet() % ports.size()))
                        .applyTransportConfig())
            .buildBlocking();
    clients.add(() -> isWanted.set(false)); // its connection ends with the nodes
    var arrivals = new Arrivals();
    client
        .toAsync()
        .publishes(
            MqttGlobalPublishFilter.ALL,
            message -> arrivals.add(new Message(TOPIC, message.getPayloadAsBytes(), 1, false)));
    client.connectWith().cleanStart(false).sessionExpiryInterval(600).send();
    client.subscribeWith().topicFilter(TOPIC).qos(MqttQos.AT_LEAST_ONCE).send();
    return arrivals;
  }

  private Arrivals mqttJs(List<Integer> ports) throws Exception {
    var arrivals = new Arrivals();
    ScriptProcess.node().deliver("mqtt-js", arrivals);
    tellMqttJs("roam", ports.toArray());
    clients.add(() -> tellMqttJs("close"));
    tellMqttJs("subscribe", TOPIC, 1);
    return arrivals;
  }

  private static void tellMqttJs(String command, Object... words) throws Exception {
    assertThat(
            ScriptProcess.node()
                .ask(command, "mqtt-js", words)
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .contains("ok");
  }
}
