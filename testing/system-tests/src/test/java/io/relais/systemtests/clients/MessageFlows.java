package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The test scenarios in which a client library exchanges messages with a running broker. The other
/// client is always the tests' own packet-level client, so any difference in results comes from how
/// the broker and the library interact.
///
/// Owner: one thread. Each instance runs one scenario, on its own topics.
final class MessageFlows implements AutoCloseable {
  static final int IN_FLIGHT_LIMIT = 1_024;

  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(1);

  /// The payload of a final marker message. All earlier messages must arrive before it.
  private static final String END = "end";

  private final Broker broker;
  private final Setup setup;
  private final Clients rawClients;
  private final String topic = ConnectOptions.uniqueName();

  private MessageFlows(Broker broker, Setup setup) {
    this.broker = broker;
    this.setup = setup;
    rawClients = new Clients(broker);
  }

  static Observation observe(Broker broker, Setup setup, Function<MessageFlows, Observation> flow) {
    try (var flows = new MessageFlows(broker, setup)) {
      return Observation.of(() -> flow.apply(flows));
    }
  }

  /// Checks that 30 retained messages arrive although no other traffic follows them. A library that
  /// leaves some of the messages in its TLS buffer until more data arrives would stall.
  Observation manyRetained() {
    List<String> payloads = numbers(30).stream().map(number -> number + " ".repeat(300)).toList();
    retainEach(rawClient(), payloads, 1);

    try (RealClient client = connect()) {
      client.subscribe(topic + "/#", 0);
      client.awaitMessages(payloads.size());

      // Sort the payloads, because MQTT does not order messages of different topics.
      List<String> received = client.events().payloads().stream().sorted().toList();
      long flagged = client.events().messages().stream().filter(Message::retained).count();
      return Observation.ofSequence(received, payloads.stream().sorted().toList())
          .and(new Observation(flagged == payloads.size(), flagged + " marked as retained"))
          .and(Observation.ofConnection(client));
    }
  }

  Observation changingRetained() {
    int devices = 200;
    MqttSocket publisher = rawClient();
    retainEach(publisher, Collections.nCopies(devices, "offline"), 1);
    publisher.publishRetained(topic + "/unchanged", "last retained", 1);

    try (RealClient client = connect()) {
      client.subscribe(topic + "/#", 1);
      retainEach(publisher, Collections.nCopies(devices, "online"), 0);
      client.awaitPayload("online", devices);
      client.awaitPayload("last retained");
      publisher.publish(topic, END, 1);
      client.awaitPayload(END);

      Map<String, String> latest = new HashMap<>();
      client.events().messages().forEach(message -> latest.put(message.topic(), message.text()));
      long online = latest.values().stream().filter("online"::equals).count();
      return new Observation(
              online == devices,
              "%d of %d topics end with the new value".formatted(online, devices))
          .and(Observation.ofConnection(client));
    }
  }

  /// Checks that a QoS 0 message does not overtake the preceding QoS 1 message. Relais keeps this
  /// order only if it stores the first message within a second. If that takes longer on an
  /// overloaded machine, both messages must arrive, but in either order.
  Observation qos0AfterQos1() {
    List<String> payloads = new ArrayList<>(numbers(40));
    MqttSocket publisher = rawClient();

    try (RealClient client = connect()) {
      client.subscribe(topic, 1);
      for (int i = 0; i < payloads.size(); i += 2) {
        int packetId = publisher.nextPacketId();
        long sentNanos = System.nanoTime();
        publisher.sendTogether(
            MqttSocket.publishing(topic, payloads.get(i), 1, packetId),
            MqttSocket.publishing(topic, payloads.get(i + 1), 0, 0));
        publisher.expectAck(PacketType.PUBACK, packetId);
        boolean wasSlow = System.nanoTime() - sentNanos > ORDER_TIMEOUT.toNanos();
        client.awaitMessages(i + 2);
        if (wasSlow && client.events().payloads().get(i).equals(payloads.get(i + 1))) {
          Collections.swap(payloads, i, i + 1);
        }
      }

      return Observation.ofSequence(client.events().payloads(), payloads)
          .and(Observation.ofConnection(client));
    }
  }

  /// Publishes a burst that matches a persistent subscription, so the broker has to store each
  /// message.
  Observation burst() {
    List<String> payloads = numbers(3_000);
    String subscriberId = ConnectOptions.uniqueName();
    rawSession(subscriberId).subscribe(topic, 1).disconnect();

    try (RealClient client = connect()) {
      client.publish(topic, 1, false, payloads.stream().map(text -> text.getBytes(UTF_8)).toList());
      client.publish(topic, 1, END.getBytes(UTF_8));

      MqttSocket subscriber = rawSession(subscriberId);
      List<String> received =
          Stream.generate(() -> MqttSocket.text(subscriber.receive()))
              .takeWhile(text -> !text.equals(END))
              .toList();
      return Observation.ofSequence(received, payloads).and(Observation.ofConnection(client));
    }
  }

  /// Checks that a persistent session gets the messages that were published while it was offline,
  /// and that a clean session does not.
  Observation offlineBacklog() {
    int backlog = 500;
    ConnectOptions options = broker.options(setup);
    try (RealClient client = RealClient.connect(options)) {
      client.subscribe(topic, 1);
    }
    MqttSocket publisher = rawClient().publishNumbers(topic, 0, backlog);

    try (RealClient client = RealClient.connect(options)) {
      if (setup.persistent()) {
        client.awaitMessages(backlog);
      } else {
        client.subscribe(topic, 1);
      }
      publisher.publish(topic, END, 1);
      client.awaitPayload(END);

      List<String> expected = followedByEnd(numbers(setup.persistent() ? backlog : 0));
      return Observation.ofSequence(client.events().payloads(), expected)
          .and(Observation.ofConnection(client));
    }
  }

  Observation lateAcknowledgements() {
    return lateAcknowledgements(topic);
  }

  Observation lateAcknowledgementsInGroup() {
    return lateAcknowledgements("$share/workers/" + topic);
  }

  /// Simulates a consumer that processes all its messages concurrently and finishes ten per second.
  /// Measures how many unacknowledged messages it holds, because that number determines its
  /// throughput and does not depend on the machine's speed.
  private Observation lateAcknowledgements(String filter) {
    int total = IN_FLIGHT_LIMIT + 300;
    try (RealClient client =
        RealClient.connect(broker.options(setup).withManualAcknowledgement())) {
      ClientEvents events = client.events();
      client.subscribe(filter, 1);
      rawClient().publishNumbers(topic, 0, total / 2).publishNumbers(topic, total / 2, total);

      var finished = new AtomicInteger();
      boolean isWindowOpen =
          Polling.until(
              ClientEvents.STALL_TIMEOUT,
              () -> {
                if (events.messageCount() > finished.get()) {
                  client.acknowledgeOldest();
                  finished.incrementAndGet();
                }
                return events.messageCount() >= IN_FLIGHT_LIMIT;
              });
      if (isWindowOpen) {
        client.awaitMessages(finished.get() + IN_FLIGHT_LIMIT);
      }
      int held = events.messageCount() - finished.get();

      for (int number = finished.get() + 1; number <= total; number++) {
        client.awaitMessages(number);
        client.acknowledgeOldest();
      }
      // Accept more than the limit, because mosquitto 2.0.11 exceeds its in-flight limit by a few
      // messages.
      return new Observation(held >= IN_FLIGHT_LIMIT, held + " unacknowledged at once")
          .and(Observation.ofSequence(events.payloads(), numbers(total)))
          .and(Observation.ofConnection(client));
    }
  }

  Observation sharedSubscription() {
    int total = 90;
    try (RealClient first = connect();
        RealClient second = connect();
        RealClient third = connect()) {
      List<RealClient> members = List.of(first, second, third);
      members.forEach(member -> member.subscribe("$share/group/" + topic, 1));
      Supplier<List<String>> received =
          () -> members.stream().flatMap(member -> member.events().payloads().stream()).toList();

      rawClient().publishNumbers(topic, 0, total);
      Polling.until(ClientEvents.STALL_TIMEOUT, () -> Set.copyOf(received.get()).size() >= total);

      List<Integer> shares =
          members.stream().map(member -> member.events().messageCount()).toList();
      Observation distribution =
          Observation.ofSequence(
                  received.get().stream().sorted().toList(),
                  numbers(total).stream().sorted().toList())
              .and(new Observation(!shares.contains(0), "the members got " + shares));
      return members.stream().map(Observation::ofConnection).reduce(distribution, Observation::and);
    }
  }

  private RealClient connect() {
    return RealClient.connect(broker.options(setup));
  }

  private MqttSocket rawClient() {
    MqttSocket client = rawClients.open(MQTT_3_1_1).timeout(ClientEvents.STALL_TIMEOUT);
    client.connect(ConnectOptions.uniqueName());
    return client;
  }

  private MqttSocket rawSession(String clientId) {
    MqttSocket client = rawClients.open(MQTT_3_1_1).timeout(ClientEvents.STALL_TIMEOUT);
    client.connect(clientId, Connecting::persistent);
    return client;
  }

  /// Publishes each payload as a retained message on its own topic, all in one write.
  private void retainEach(MqttSocket publisher, List<String> payloads, int qos) {
    List<Packet.Publish> packets = new ArrayList<>();
    for (String payload : payloads) {
      int packetId = qos == 0 ? 0 : publisher.nextPacketId();
      String name = topic + "/" + packets.size();
      packets.add(
          new Packet.Publish(
              false, qos, true, name, packetId, Properties.NONE, payload.getBytes(UTF_8)));
    }
    publisher.sendTogether(packets.toArray(Packet[]::new));
    if (qos == 1) {
      packets.forEach(packet -> publisher.expectAck(PacketType.PUBACK, packet.packetId()));
    }
  }

  static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  private static List<String> followedByEnd(List<String> payloads) {
    return Stream.concat(payloads.stream(), Stream.of(END)).toList();
  }

  @Override
  public void close() {
    rawClients.close();
  }
}
