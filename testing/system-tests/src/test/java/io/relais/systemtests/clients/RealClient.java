package io.relais.systemtests.clients;

import java.util.Collections;
import java.util.List;
import java.util.function.IntSupplier;

/// An application that uses a real library. Each call waits for its result, and throws an
/// [AssertionError] if the client stalls.
///
/// Owner: one thread at a time.
final class RealClient implements AutoCloseable {
  private final Setup setup;
  private final ClientEvents events = new ClientEvents();
  private final Driver driver;
  private int messagesTaken;

  private RealClient(ConnectOptions options) {
    setup = options.setup();
    driver = Drivers.start(options, events);
  }

  /// @throws ConnectRefusedException if the broker refuses the connection
  static RealClient connect(ConnectOptions options) {
    var client = new RealClient(options);
    ClientEvents events = client.events;
    if (events.waitUntil(() -> events.connections() > 0 || events.refusalCode() != null)
        && events.connections() > 0) {
      return client;
    }
    Integer refusalCode = events.refusalCode();
    client.close();
    if (refusalCode != null) {
      throw new ConnectRefusedException(refusalCode);
    }
    throw client.stalled("no CONNACK");
  }

  ClientEvents events() {
    return events;
  }

  void subscribe(String filter, int qos) {
    int before = events.subscriptions();
    driver.subscribe(filter, qos);
    if (!events.waitUntil(() -> events.subscriptions() > before)) {
      throw stalled("no SUBACK, and %d messages".formatted(events.messageCount()));
    }
    // A persistent session must keep the subscription, so the application does not repeat it.
    if (!setup.persistent() && !setup.library().resubscribes()) {
      events.afterReconnect(() -> driver.subscribe(filter, qos));
    }
  }

  void publish(String topic, int qos, byte[] payload) {
    publish(topic, qos, false, List.of(payload));
  }

  void publish(String topic, int qos, boolean retain, List<byte[]> payloads) {
    int before = events.published();
    driver.publish(topic, qos, retain, payloads);
    if (!events.waitUntil(() -> events.published() - before >= payloads.size())) {
      throw stalled("%d of %d publishes".formatted(events.published() - before, payloads.size()));
    }
  }

  /// Waits for the next message that this method has not returned yet, and returns it.
  Message nextMessage() {
    awaitMessages(messagesTaken + 1);
    return events.messages().get(messagesTaken++);
  }

  /// Waits until the client has received this many messages in total.
  void awaitMessages(int count) {
    if (!events.waitUntil(() -> events.messageCount() >= count)) {
      throw stalled("%d of %d messages".formatted(events.messageCount(), count));
    }
  }

  void awaitPayload(String payload) {
    awaitPayload(payload, 1);
  }

  void awaitPayload(String payload, int times) {
    IntSupplier arrivals = () -> Collections.frequency(events.payloads(), payload);
    if (!events.waitUntil(() -> arrivals.getAsInt() >= times)) {
      throw stalled(
          "%d of %d messages \"%s\", and %d in total"
              .formatted(arrivals.getAsInt(), times, payload, events.messageCount()));
    }
  }

  void acknowledgeOldest() {
    driver.acknowledgeOldest();
  }

  private AssertionError stalled(String progress) {
    List<String> problems = events.problems();
    return new AssertionError(
        "stalled with " + progress + (problems.isEmpty() ? "" : " " + problems));
  }

  @Override
  public void close() {
    driver.close();
    if (!events.waitUntil(events::isClosed)) {
      throw stalled("an unfinished disconnect");
    }
  }
}
