package io.relais.systemtests.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import io.relais.api.Json;
import io.relais.systemtests.api.Api;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A simulated factory that provides the data for dashboard screenshots. It has machines that
/// publish fluctuating values, and programs that subscribe to them. The values are the same in
/// every run.
///
/// Owner: the plant's own timer thread publishes. Limits: [#MACHINES] machines per site, each
/// publishing ten messages per second.
final class Plant implements AutoCloseable {
  private static final List<String> SITES = List.of("lyon", "nantes", "sevilla");
  private static final List<String> MACHINES = List.of("press", "boiler", "robot");

  private record Machine(String topic, int number, Mqtt5BlockingClient client) {}

  private final List<Machine> machines = new ArrayList<>();
  private final List<Mqtt5BlockingClient> listeners = new ArrayList<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("plant").factory());
  private int turn;

  Plant(InetSocketAddress broker) {
    listen(broker, "scada", "plant/#");
    listen(broker, "historian", "plant/+/+/state", "$share/store/plant/#");
    listen(broker, "alerts", "plant/+/boiler/#");
    Mqtt5BlockingClient offline = listen(broker, "tablet-7", "plant/lyon/#");
    listeners.remove(offline);
    offline.disconnect();
    for (String site : SITES) {
      for (String kind : MACHINES) {
        Mqtt5BlockingClient client = client(broker, site + "-" + kind);
        client.connectWith().keepAlive(30).send();
        machines.add(new Machine("plant/%s/%s/".formatted(site, kind), machines.size(), client));
      }
    }
    var _ = timer.scheduleAtFixedRate(this::turn, 0, 100, TimeUnit.MILLISECONDS);
  }

  private static Mqtt5BlockingClient client(InetSocketAddress broker, String id) {
    return MqttClient.builder()
        .useMqttVersion5()
        .identifier(id)
        .serverHost(broker.getHostString())
        .serverPort(broker.getPort())
        .buildBlocking();
  }

  private Mqtt5BlockingClient listen(InetSocketAddress broker, String id, String... filters) {
    Mqtt5BlockingClient client = client(broker, id);
    client.connectWith().cleanStart(false).sessionExpiryInterval(86_400).send();
    for (String filter : filters) {
      client
          .toAsync()
          .subscribeWith()
          .topicFilter(filter)
          .qos(MqttQos.AT_LEAST_ONCE)
          .callback(message -> {})
          .send()
          .join();
    }
    listeners.add(client);
    return client;
  }

  /// Publishes the temperature of every machine, and on every tenth call also the machine's state.
  private void turn() {
    double seconds = turn / 10.0;
    for (Machine machine : machines) {
      double temperature = 21 + machine.number + 6 * Math.sin(seconds / 8 + machine.number);
      publish(machine, "temperature", "%.2f".formatted(temperature), MqttQos.AT_MOST_ONCE, false);
      if (turn % 10 == machine.number) {
        double speed = 1_200 + 80 * Math.sin(seconds / 5 + machine.number);
        double power = 4 + Math.cos(seconds / 4);
        publish(
            machine,
            "state",
            """
            {"running": true, "speed": %.1f, "power": {"kw": %.2f}, "operator": "A. Núñez"}"""
                .formatted(speed, power),
            MqttQos.AT_LEAST_ONCE,
            true);
      }
    }
    turn++;
  }

  private static void publish(
      Machine machine, String name, String payload, MqttQos qos, boolean retain) {
    var _ =
        machine
            .client
            .toAsync()
            .publishWith()
            .topic(machine.topic + name)
            .payload(payload.getBytes(UTF_8))
            .qos(qos)
            .retain(retain)
            .send();
  }

  /// Fills the history with the last day of boiler data, at one value every four minutes.
  static void recordDay(Api api) {
    api.put(
            "/api/v1/rules/plant",
            Api.json("{'filter': 'log/{site}/{machine}', 'timeField': 'at'}"))
        .is(204);
    long now = System.currentTimeMillis();
    var noise = new Random(1);
    for (int site = 0; site < SITES.size(); site++) {
      List<Map<String, Number>> points = new ArrayList<>();
      double temperature = 48 + 7 * site;
      for (int step = 0; step <= 360; step++) {
        double hour = step / 15.0 - 1.5 * site;
        double load = (hour > 4 && hour < 10) || (hour > 12 && hour < 18) ? 1 : 0;
        temperature += (48 + 7 * site + 22 * load - temperature) / 16 + noise.nextGaussian() / 4;
        double power = 2 + 1.5 * site + load * (14 - temperature / 10) + noise.nextGaussian() / 7;
        points.add(
            Map.of(
                "at",
                now - (360 - step) * 240_000L,
                "temperature",
                Math.round(temperature * 10) / 10.0,
                "power",
                Math.round(power * 100) / 100.0));
      }
      HistoryPagesTest.publish(
          api, "log/%s/boiler".formatted(SITES.get(site)), Json.MAPPER.writeValueAsString(points));
    }
    HistoryPagesTest.awaitSeries(api, SITES.size());
  }

  /// Returns the API requests that create sample data other than the machines' messages, as a map
  /// from path to body.
  static Map<String, String> settings() {
    return Map.of(
        "/api/v1/bans",
        "{\"kind\": \"client\", \"value\": \"rogue-7\", \"reason\": \"floods the store\"}",
        "/api/v1/users",
        "{\"username\": \"press-line\", \"password\": \"a long password\", \"groups\": [\"lyon\"]}",
        "/api/v1/keys",
        "{\"name\": \"grafana\", \"role\": \"viewer\"}",
        "/api/v1/topic-metrics",
        "{\"filter\": \"plant/lyon/#\"}",
        "/api/v1/publish",
        "{\"topic\": \"$delayed/3600/plant/lyon/report\", \"payload\": \"the hour is over\"}");
  }

  @Override
  public void close() {
    timer.shutdownNow();
    try {
      timer.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    machines.forEach(machine -> machine.client.disconnect());
    listeners.forEach(Mqtt5BlockingClient::disconnect);
  }
}
