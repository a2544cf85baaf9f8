package io.relais.systemtests.durability.room;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Property;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// One generated run. In each round, one [Destination] is away until it is full, and then returns.
///
/// Owner: the test's thread.
final class Scenario implements AutoCloseable {
  private static final int BURST = 24;
  private static final int BURSTS_MAX = 1_000;

  /// A client with a narrowed subscription to `#`, which may read nothing and never returns.
  private static final String SPY = "spy";

  private static final List<String> SETTINGS =
      List.of(
          "authorization.wide-filters=narrow",
          "authorization.rules.0.effect=deny",
          "authorization.rules.0.client-id=" + SPY,
          "authorization.rules.0.filter=#",
          "authorization.rules.1.effect=allow",
          "authorization.rules.1.filter=#",
          "telemetry.rules.plant.filter=to/sink/{leaf}",
          "telemetry.rules.plant.ignore=pad",
          "telemetry.rules.plant.to=history,out",
          "telemetry.rules.home.database=true",
          "telemetry.rules.home.to=history,out",
          "telemetry.rules.forward.filter=raw/{destination}/{leaf}",
          "telemetry.rules.forward.to=",
          "telemetry.rules.forward.republish.topic=to/{destination}/{leaf}",
          "telemetry.rules.forward.republish.qos=1");

  private final Random random;
  private final Ledger ledger = new Ledger();
  private final Outside outside;
  private final Site site;
  private final Publishers publishers;
  private final Room room;

  Scenario(long seed, int nodes, Path home, Room room, Site.Ending ending) {
    random = new Random(seed);
    this.room = room;
    outside = new Outside(home.resolve("remote"), ledger);
    List<String> settings = new ArrayList<>(SETTINGS);
    settings.addAll(outside.settings());
    settings.addAll(room.settings());
    try {
      site = Site.start(nodes, home, settings, ending, random);
    } catch (RuntimeException | AssertionError e) {
      outside.close();
      throw e;
    }
    publishers = new Publishers(site, outside, ledger, random, room.payloadBytes());
  }

  /// Fills the destinations in random order.
  void run(List<Destination> destinations) {
    for (Destination destination : Destination.values()) {
      if (destination.filter != null) {
        resume(destination).subscribe(destination.filter, 1).disconnect();
      }
    }
    site.connect(MQTT_5, SPY, Site::persistent).subscribe("#", 1).disconnect();
    soon(() -> assertThat(publishers.send(Way.BRIDGED, Destination.SMALL)).isTrue());

    shuffled(destinations).forEach(this::round);

    awaitAllAt(Destination.ABANDONED);
    awaitAllAt(Destination.SINK);
    site.apis().forEach(this::awaitHistory);
    soon(() -> assertThat(queuedFor(SPY)).as("unreadable messages").isZero());
  }

  private void round(Destination full) {
    soon(() -> assertThat(publishers.send(Way.POINT, Destination.SINK)).as("a point").isTrue());
    outside.setAway(full);
    try (MqttSocket device = site.open(MQTT_5)) {
      // This will is accepted while there is room, and published when there is none.
      publishers.connectWithWill(device, full);
      sendThroughEveryWay(full);
      fill(full);
    }
    sendThroughEveryWay(full);
    assertOthersFlow(full);
    subscribeAgain(full);
    if (room != Room.SMALL_STORE_IN_MEMORY) {
      publishers.interruptBurst(Destination.SMALL, site::restart);
    }
    fill(full);
    sendThroughEveryWay(full);
    assertOthersFlow(full);

    outside.setAway(null);
    awaitAllAt(full);
    for (Way way : waysTo(full)) {
      soon(() -> assertThat(publishers.send(way, full)).as("%s to %s resumes", way, full).isTrue());
    }
    awaitAllAt(full);
  }

  private void fill(Destination full) {
    for (int bursts = 0; publishers.burst(full, BURST); bursts++) {
      assertThat(bursts).as("bursts until %s is full", full).isLessThan(BURSTS_MAX);
    }
  }

  private void sendThroughEveryWay(Destination to) {
    waysTo(to).forEach(way -> publishers.send(way, to));
  }

  private List<Way> waysTo(Destination to) {
    return shuffled(Stream.of(Way.values()).filter(way -> way.leadsTo(to)).toList());
  }

  private void assertOthersFlow(Destination full) {
    for (Way way : List.of(Way.QOS_1, Way.QOS_2, Way.MQTT_3, Way.REST)) {
      assertAccepted(way, Destination.SMALL, full);
    }
    if (full != Destination.SINK) {
      assertAccepted(Way.QOS_1, Destination.SINK, full);
      // A database accepts points only while the history has its own reserve of 128 MiB.
      if (room != Room.SMALL_DISK) {
        assertAccepted(Way.POINT, Destination.SINK, full);
      }
    }
    awaitAllAt(Destination.SMALL);
    String topic = "to/" + full.id() + "/live";
    try (MqttSocket client = site.connect(MQTT_5, "live", options -> options)) {
      assertThat(client.subscribe(topic, 0).publish(topic, "1", 0).receive().topic())
          .isEqualTo(topic);
    }
  }

  private void assertAccepted(Way way, Destination to, Destination full) {
    assertThat(publishers.send(way, to)).as("%s to %s, while %s is full", way, to, full).isTrue();
  }

  /// A subscription adds retained messages to a full queue. The client acknowledges nothing.
  private void subscribeAgain(Destination full) {
    if (full.filter != null) {
      try (MqttSocket client =
          site.connect(
              MQTT_5,
              full.id(),
              options -> Site.persistent(options).property(Property.RECEIVE_MAXIMUM, 1))) {
        client.subscribe(full.filter, 1);
      }
    }
  }

  /// Checks the invariant: every acknowledged message arrives.
  private void awaitAllAt(Destination destination) {
    if (destination == Destination.SINK || destination == Destination.WEBHOOK) {
      soon(() -> assertThat(ledger.missing(destination)).as("lost for " + destination).isEmpty());
      return;
    }
    try (MqttSocket client =
        destination == Destination.BRIDGE ? outside.collector() : resume(destination)) {
      while (!ledger.missing(destination).isEmpty()) {
        ledger.onArrived(destination, MqttSocket.text(client.receive()));
      }
    } catch (AssertionError e) {
      throw new AssertionError(
          "lost for %s: %s".formatted(destination, ledger.missing(destination)), e);
    }
  }

  private void awaitHistory(Api api) {
    soon(
        () ->
            assertThat(Ledger.idsIn(sql(api, "SELECT id FROM plant UNION ALL SELECT id FROM home")))
                .containsAll(ledger.acknowledged(Destination.SINK)));
  }

  private MqttSocket resume(Destination destination) {
    return site.connect(MQTT_5, destination.id(), Site::persistent);
  }

  private long queuedFor(String clientId) {
    return site.api()
        .get("/api/v1/sessions")
        .is(200)
        .get("items")
        .valueStream()
        .filter(session -> session.get("clientId").asString().equals(clientId))
        .findFirst()
        .orElseThrow()
        .get("queuedMessages")
        .asLong();
  }

  private <T> List<T> shuffled(List<T> all) {
    List<T> copy = new ArrayList<>(all);
    Collections.shuffle(copy, random);
    return copy;
  }

  @Override
  public void close() {
    try {
      site.close();
    } finally {
      outside.close();
    }
  }
}
