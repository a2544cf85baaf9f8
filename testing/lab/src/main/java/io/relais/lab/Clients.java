package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.testkit.Connecting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/// The clients that put load on the cluster. Each client has its own thread, and reconnects
/// whenever its connection ends. Clients with an odd number use MQTT 5, and the others use 3.1.1.
///
/// Owner: the thread of the [Lab].
final class Clients {
  private static final int PUBLISHERS = 4;
  private static final int RETAINED_PER_SECOND = 10;
  private static final Duration RECONNECT = Duration.ofMillis(100);
  private static final Duration READ_INTERVAL = Duration.ofMillis(200);

  private static final List<String> READ_TOPICS =
      List.of(Topics.KEPT, Topics.RETAINED + "q1", Topics.RETAINED + "q2");

  private final Options options;
  private final History history;
  private final Threads threads;
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final AtomicInteger wills = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private volatile boolean isKept;
  private volatile boolean isLight;
  private volatile String lastFailure = "";

  Clients(Options options, History history, Threads threads) {
    this.options = options;
    this.history = history;
    this.threads = threads;
  }

  /// @param isFaulty whether a fault is active. One subscriber stays offline during faults, so it
  ///   can get the messages from that period only if the cluster has stored them
  void startSubscribers(BooleanSupplier isFaulty) {
    start("s", 2, client -> subscriber(client, "", () -> false));
    start("absent", 1, client -> subscriber(client, "", isFaulty));
    start("group/g", 3, client -> subscriber(client, "$share/group/", () -> false));
  }

  private Threads.Step subscriber(Client client, String prefix, BooleanSupplier staysOffline) {
    var subscriber = new Subscriber(client, prefix, staysOffline);
    subscribers.add(subscriber);
    return subscriber::visit;
  }

  /// Returns the maximum number of unacknowledged messages of the publishers, including the
  /// `writer` and `keeper` clients that publish retained messages.
  static int inFlightMax(Options options) {
    return PUBLISHERS * Publisher.window((double) options.rate / PUBLISHERS)
        + Publisher.window(RETAINED_PER_SECOND)
        + 1;
  }

  boolean areSubscribed() {
    return subscribers.stream().allMatch(Subscriber::isSubscribed);
  }

  /// Returns the reason for the most recent connection failure.
  String lastFailure() {
    return lastFailure;
  }

  /// Lowers the publish rate to [Options#LIGHT_RATE], or restores the normal rate.
  void setLightLoad(boolean light) {
    isLight = light;
  }

  void startOthers() {
    DoubleSupplier ratePerPublisher =
        () ->
            (double) (isLight ? Math.min(options.rate, Options.LIGHT_RATE) : options.rate)
                / PUBLISHERS;
    start(
        "p",
        PUBLISHERS,
        client ->
            new Publisher(client, Topics.DATA + client.name() + "/", ratePerPublisher)::visit);
    start(
        "writer",
        1,
        client -> new Publisher(client, Topics.RETAINED, () -> RETAINED_PER_SECOND)::visit);
    start("keeper", 1, client -> () -> retainOnce(client));
    start("reader", options.nodes, client -> () -> readRetained(client));
    start("rival", 2, client -> new Rival(client)::visit);
    start("mortal", 6, client -> () -> liveAndDie(client));
    start(new Client("pair", 2, options, history), client -> new Pair(client)::visit);
  }

  private void start(String prefix, int count, Function<Client, Threads.Step> role) {
    for (int i = 1; i <= count; i++) {
      start(new Client(prefix, i, options, history), role);
    }
  }

  private void start(Client client, Function<Client, Threads.Step> role) {
    Threads.Step visit = role.apply(client);
    threads.repeat(
        client.name(),
        RECONNECT,
        () -> {
          try {
            visit.run();
          } catch (GarbledException e) {
            client.record(Kind.GARBLED, 0, String.valueOf(e.getMessage()));
          } catch (IOException e) {
            client.record(Kind.NOTE, 0, e.toString());
            lastFailure = client.name() + ": " + e.getMessage();
          }
        });
  }

  private void retainOnce(Client client) throws IOException {
    if (isKept) {
      return;
    }
    try (Connection connection = client.connect(client.connecting(client.name()))) {
      byte[] payload = Topics.payload(Topics.KEPT, 1);
      client.record(Kind.SENT, 1, Topics.KEPT);
      connection.send(new Packet.Publish(false, 1, true, Topics.KEPT, 1, Properties.NONE, payload));
      long until = System.nanoTime() + Connection.RESPONSE_TIMEOUT.toNanos();
      if (connection.receive(until) instanceof Packet.Puback response
          && !response.reason().isError()) {
        client.record(Kind.ACKED, 1, Topics.KEPT);
        isKept = true;
      }
    }
  }

  /// Reads retained messages by subscribing again and again. Each node has its own reading client.
  /// That client stays connected, so that it can still read from a node that is cut off from the
  /// cluster and accepts no new connections.
  private void readRetained(Client client) throws IOException {
    int node = client.number();
    try (var connection = new Connection(node, client.connecting(client.name()).packet())) {
      while (true) {
        String topic = READ_TOPICS.get(reads.getAndIncrement() % READ_TOPICS.size());
        client.record(Kind.READING, 0, topic);
        connection.subscribe(0, List.of(topic));
        int messages = readUntil(Packet.Suback.class, connection, client);
        connection.send(new Packet.Unsubscribe(2, Properties.NONE, List.of(topic)));
        messages += readUntil(Packet.Unsuback.class, connection, client);
        if (messages == 0) {
          client.record(Kind.MISSED, 0, topic);
        }
        idle(connection, System.nanoTime() + READ_INTERVAL.toNanos());
      }
    }
  }

  /// Reads packets until one of the given type arrives. Messages without the retain flag are
  /// counted too, because a message that is published while the client subscribes may arrive
  /// instead of the retained message.
  ///
  /// @return the number of messages received, retained or not
  private static int readUntil(Class<? extends Packet> response, Connection from, Client client)
      throws IOException {
    int messages = 0;
    long until = System.nanoTime() + Connection.RESPONSE_TIMEOUT.toNanos();
    for (Packet next = from.receive(until);
        !response.isInstance(next);
        next = from.receive(until)) {
      if (System.nanoTime() > until) {
        throw new IOException(from.node() + " sends no " + response.getSimpleName());
      }
      if (next instanceof Packet.Publish message) {
        messages++;
        if (message.retain()) {
          client.record(
              Kind.READ, Topics.number(message.topic(), message.payload()), message.topic());
        }
      }
    }
    return messages;
  }

  private static void idle(Connection connection, long untilNanos) throws IOException {
    while (System.nanoTime() < untilNanos) {
      connection.receive(untilNanos);
    }
  }

  /// Connects with a new client ID and a will. The client never sends DISCONNECT and never
  /// reconnects.
  private void liveAndDie(Client client) throws IOException {
    int number = wills.incrementAndGet();
    Connecting builder = client.connecting("mortal-" + number);
    var properties = Properties.builder();
    if (client.version().isV5()) {
      builder.sessionExpiry(number % 2 * 30L);
      properties.add(Property.WILL_DELAY_INTERVAL, (long) (number % 3));
    }
    byte[] payload = Topics.payload(Topics.WILLS, number);
    builder.will(new Packet.Will(Topics.WILLS, payload, 2, false, properties.build()));
    client.record(Kind.SENT, number, Topics.WILLS);
    Connection connection = client.connect(builder);
    try (connection) {
      idle(connection, Client.randomDisconnectNanos());
    } finally {
      client.record(Kind.DIED, number, Topics.WILLS);
    }
  }
}
