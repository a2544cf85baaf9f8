package io.relais.systemtests.clients;

import static java.util.Objects.requireNonNull;

import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// A set of subscribers that use different client libraries. Together, they go through a broker
/// restart or a cluster event such as a failover, while the test publishes numbered messages to
/// them.
///
/// Owner: the test's thread.
final class Fleet implements AutoCloseable {
  /// Long enough for six attempts, given that most libraries double their delay after each attempt.
  static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(75);

  private static final int THREADS = 8;

  private final String topic = ConnectOptions.uniqueName();
  private final Map<ConnectOptions, RealClient> clients = new ConcurrentHashMap<>();
  private final List<ConnectOptions> members;
  private final Supplier<MqttSocket> publishers;
  private int published;
  private int connectionsRequired = 1;

  /// @param publishers creates a raw client that is connected to a running broker
  Fleet(List<ConnectOptions> members, Supplier<MqttSocket> publishers) {
    this.members = members;
    this.publishers = publishers;
  }

  /// Connects and subscribes all clients, and waits until each has received a first message.
  void connect() {
    Parallel.map(members, THREADS, this::connect);
    publishNext();
    Polling.until(ClientEvents.STALL_TIMEOUT, () -> allHaveReceived(0));
  }

  private RealClient connect(ConnectOptions options) {
    try {
      RealClient client = RealClient.connect(options);
      clients.put(options, client);
      client.subscribe(topic, 1);
      return client;
    } catch (AssertionError | ConnectRefusedException e) {
      throw new AssertionError(options.setup() + " could not join: " + e.getMessage(), e);
    }
  }

  /// Publishes the next number to all clients, at QoS 1.
  void publishNext() {
    try (MqttSocket publisher = publishers.get()) {
      publisher.publish(topic, String.valueOf(published++), 1);
      publisher.disconnect();
    }
  }

  /// Records that the restart or cluster event has closed every connection, so a client passes only
  /// if it reconnects.
  void requireReconnect() {
    connectionsRequired = 2;
  }

  /// Returns the number of clients that have lost their first connection.
  long interruptedClients() {
    return clients.values().stream()
        .filter(client -> !Observation.ofConnection(client).isCorrect())
        .count();
  }

  /// Waits for the clients to reconnect, and checks what each has received. Keeps publishing
  /// meanwhile, because a client with a clean session misses all messages that are published before
  /// it has subscribed again.
  Map<ConnectOptions, Observation> observeRecovery() {
    int firstAfterEvent = published;
    Polling.until(
        RECONNECT_TIMEOUT,
        () -> {
          if (allHaveReceived(firstAfterEvent)) {
            return true;
          }
          if (published == firstAfterEvent || isAnySubscriberWaiting(firstAfterEvent)) {
            publishNext();
          }
          return false;
        });
    publishNext();
    return Parallel.map(members, members.size(), options -> Observation.of(() -> observe(options)));
  }

  private boolean allHaveReceived(int number) {
    return clients.values().stream().allMatch(client -> hasReceived(client, number));
  }

  private boolean isAnySubscriberWaiting(int number) {
    return clients.values().stream()
        .anyMatch(client -> client.events().isConnected() && !hasReceived(client, number));
  }

  /// Whether the client has received the message with this number or a later message.
  private static boolean hasReceived(RealClient client, int number) {
    return client.events().payloads().stream().anyMatch(text -> Integer.parseInt(text) >= number);
  }

  private Observation observe(ConnectOptions options) {
    RealClient client = requireNonNull(clients.get(options));
    ClientEvents events = client.events();
    if (!events.isConnected() || events.connections() < connectionsRequired) {
      return new Observation(false, "did not reconnect " + events.problems());
    }
    client.awaitPayload(String.valueOf(published - 1));
    client.publish(topic + "/reply", 1, new byte[0]);

    var connection =
        new Observation(true, "receives and publishes on connection " + events.connections());
    if (!options.setup().persistent()) {
      return connection;
    }
    // Ignore duplicates, because QoS 1 may repeat a message whose acknowledgement was lost with the
    // connection.
    List<String> received = events.payloads().stream().distinct().toList();
    return connection.and(Observation.ofSequence(received, MessageFlows.numbers(published)));
  }

  @Override
  public void close() {
    Parallel.map(
        clients.values(),
        members.size(),
        client -> {
          client.close();
          return client;
        });
  }
}
