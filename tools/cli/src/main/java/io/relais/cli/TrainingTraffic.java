package io.relais.cli;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// The message traffic of [Training], the run that creates the JVM's startup cache: many clients
/// that each receive one message at a time.
///
/// The startup cache records which methods the JVM has compiled, and their profiles. A node that
/// uses the cache compiles these methods early, and skips the slow code that would collect the
/// profiles again. A branch that the training never takes is only compiled later. To cover more
/// branches, the clients differ in protocol version, QoS and payload size.
///
/// The clients encode their packets only once. Otherwise, the cache would record the clients'
/// encoding code as frequently used, and a node would optimize it needlessly.
///
/// Owner: one thread. Limits: a slow machine skips the remaining messages after [#TIME_MAX].
final class TrainingTraffic implements AutoCloseable {
  private static final int PAIRS = 60;
  private static final int GROUP_MEMBERS = 3;
  private static final int QUEUES = 20;
  private static final int BURST_ROUNDS = 5;
  private static final String BROADCAST_TOPIC = "commands/all";
  private static final String ALL_QUEUES_TOPIC = "queues/all";
  private static final Duration TIME_MAX = Duration.ofMinutes(1);
  private static final int SMALL_PAYLOAD_BYTES = 20;
  private static final int LARGE_PAYLOAD_BYTES = 200;

  private final int port;
  private final List<Client> publishers = new ArrayList<>();
  private final List<Client> subscribers = new ArrayList<>();
  private final Future<Boolean> timeout;

  /// @param persistent whether the subscribers have persistent sessions
  TrainingTraffic(int port, boolean persistent) throws IOException {
    this(port, persistent, TIME_MAX);
  }

  TrainingTraffic(int port, boolean persistent, Duration timeMax) throws IOException {
    this.port = port;
    timeout =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, timeMax.toMillis(), TimeUnit.MILLISECONDS);
    for (int pair = 0; pair < PAIRS; pair++) {
      var publisher = new Client(port, pair % 2 == 0);
      publishers.add(publisher);
      publisher.connect("publisher-" + pair, false);
      var subscriber = new Client(port, pair % 2 == 0 || pair % 5 == 0);
      subscribers.add(subscriber);
      subscriber.connect("subscriber-" + pair, persistent);
      subscriber.subscribe(pair < GROUP_MEMBERS ? "$share/group/" + topic(pair) : topic(pair));
      subscriber.subscribe(BROADCAST_TOPIC);
    }
  }

  /// Leaves a message in the queue of an offline session. The node then looks for long queues each
  /// second, as nearly every real node does.
  void leaveMessage() throws IOException {
    try (var offline = new Client(port, true)) {
      offline.connect("offline", true);
      offline.subscribe("queued");
    }
    Client publisher = publishers.getFirst();
    publisher.publish(publisher.encodePublish("queued", 1, SMALL_PAYLOAD_BYTES), 1);
  }

  /// Sends each message to all subscribers.
  void broadcast(int deliveries) throws IOException {
    for (int i = 0; i < deliveries / PAIRS && hasTime(); i++) {
      Client publisher = publishers.get(i % PAIRS);
      publisher.publish(
          publisher.encodePublish(BROADCAST_TOPIC, qos(i), SMALL_PAYLOAD_BYTES), qos(i));
      for (Client subscriber : subscribers) {
        subscriber.connection.receive(qos(i));
      }
    }
  }

  /// Sends each message to one subscriber.
  void sendInPairs(int messages) throws IOException {
    byte[][][] packets = new byte[PAIRS][2][]; // indexed by pair and QoS
    for (int pair = 0; pair < PAIRS; pair++) {
      int payloadBytes = pair % 3 == 0 ? LARGE_PAYLOAD_BYTES : SMALL_PAYLOAD_BYTES;
      for (int qos = 0; qos <= 1; qos++) {
        packets[pair][qos] = publishers.get(pair).encodePublish(topic(pair), qos, payloadBytes);
      }
    }
    for (int i = 0; i < messages && hasTime(); i++) {
      int pair = i % PAIRS;
      publishers.get(pair).publish(packets[pair][qos(i)], qos(i));
      subscribers.get(pair).connection.receive(qos(i));
    }
  }

  /// Queues messages for offline sessions, and then lets the sessions receive them. The publishers
  /// send bursts, because the node syncs its disk before it acknowledges a message.
  void fillAndDrainQueues(int deliveries) throws IOException {
    for (int queue = 0; queue < QUEUES; queue++) {
      try (var session = new Client(port, queue % 2 == 0)) {
        session.connect("queue-" + queue, true);
        session.subscribe("queues/" + queue);
        session.subscribe(ALL_QUEUES_TOPIC);
        session.disconnect();
      }
    }
    byte[][] bursts = {encodeBurst(publishers.get(0)), encodeBurst(publishers.get(1))};
    int sent = 0;
    for (; sent < deliveries / (QUEUES * BURST_ROUNDS * 2) && hasTime(); sent++) {
      TrainingClient publisher = publishers.get(sent % 2).connection;
      publisher.send(bursts[sent % 2]);
      for (int i = 0; i < BURST_ROUNDS * (QUEUES + 1); i++) {
        publisher.expect(PacketType.PUBACK);
      }
    }
    for (int queue = 0; queue < QUEUES; queue++) {
      try (var session = new Client(port, queue % 2 == 0)) {
        session.connect("queue-" + queue, true);
        for (int i = 0; i < sent * BURST_ROUNDS * 2; i++) {
          session.connection.receive(1);
        }
        session.disconnect();
      }
    }
  }

  /// In each round, a queue gets one message of its own, and one that it shares with the others.
  private static byte[] encodeBurst(Client publisher) {
    var burst = new ByteArrayOutputStream();
    for (int i = 0; i < BURST_ROUNDS * (QUEUES + 1); i++) {
      int queue = i / BURST_ROUNDS;
      String topic = queue == QUEUES ? ALL_QUEUES_TOPIC : "queues/" + i % QUEUES;
      burst.writeBytes(publisher.encodePublish(topic, 1, i + 1, SMALL_PAYLOAD_BYTES));
    }
    return burst.toByteArray();
  }

  @Override
  public void close() throws IOException {
    for (int pair = 0; pair < PAIRS; pair++) {
      publishers.get(pair).close();
      subscribers.get(pair).close();
    }
  }

  private boolean hasTime() {
    return !timeout.isDone();
  }

  private static int qos(int message) {
    return message % 7 == 0 ? 0 : 1;
  }

  private static String topic(int pair) {
    return "sensors/" + pair + "/state";
  }

  /// Encodes the packets of a connection for its protocol version.
  private static final class Client implements AutoCloseable {
    private static final long SESSION_SECONDS = 3_600;

    private final TrainingClient connection;
    private final ProtocolVersion version;

    Client(int port, boolean isV5) throws IOException {
      connection = new TrainingClient(port);
      version = isV5 ? ProtocolVersion.MQTT_5 : ProtocolVersion.MQTT_3_1_1;
    }

    /// Logs in as the user of [TrainingFleet#PASSWORD_FILE].
    void connect(String clientId, boolean persistent) throws IOException {
      Properties properties =
          persistent && version.isV5()
              ? Properties.builder().add(Property.SESSION_EXPIRY_INTERVAL, SESSION_SECONDS).build()
              : Properties.NONE;
      byte[] password = {'p'};
      connection.send(
          encode(
              new Packet.Connect(
                  version, false, !persistent, 0, properties, clientId, null, "u", password)));
      connection.expect(PacketType.CONNACK);
    }

    void subscribe(String filter) throws IOException {
      var subscription = new Packet.Subscription(filter, 1, false, false, 0);
      connection.send(encode(new Packet.Subscribe(1, Properties.NONE, List.of(subscription))));
      connection.expect(PacketType.SUBACK);
    }

    byte[] encodePublish(String topic, int qos, int payloadBytes) {
      return encodePublish(topic, qos, qos == 0 ? 0 : 1, payloadBytes);
    }

    byte[] encodePublish(String topic, int qos, int packetId, int payloadBytes) {
      byte[] payload = new byte[payloadBytes];
      return encode(
          new Packet.Publish(false, qos, false, topic, packetId, Properties.NONE, payload));
    }

    void publish(byte[] packet, int qos) throws IOException {
      connection.send(packet);
      if (qos > 0) {
        connection.expect(PacketType.PUBACK);
      }
    }

    void disconnect() throws IOException {
      connection.send(new byte[] {(byte) PacketType.DISCONNECT.headerByte(), 0});
      connection.expectClosed();
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }

    private byte[] encode(Packet packet) {
      byte[] bytes = new byte[PacketEncoder.size(packet, version)];
      PacketEncoder.write(packet, version, bytes, 0);
      return bytes;
    }
  }
}
