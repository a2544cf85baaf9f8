package io.relais.systemtests.durability;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.MqttSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/// A persistent session that constantly subscribes and unsubscribes. An acknowledged change must
/// survive a crash, while an unacknowledged change may or may not.
///
/// Owner: one thread at a time.
final class Changer {
  private static final int FILTERS = 8;
  private static final String FENCE = "x/fence";

  private enum State {
    ON,
    OFF,
    /// A change was requested but not acknowledged.
    UNKNOWN
  }

  private final Consumer session;
  private final Producer prober;
  private final History history;
  private final State[] states = new State[FILTERS];

  Changer(Book book, History history) {
    this.history = history;
    session = new Consumer("changer", ProtocolVersion.MQTT_5, List.of(FENCE), book, history);
    prober = new Producer("prober", ProtocolVersion.MQTT_3_1_1, book, history);
    java.util.Arrays.fill(states, State.OFF);
  }

  boolean resume(InetSocketAddress to) {
    return session.resume(to) && prober.resume(to);
  }

  void cut() {
    session.leave();
    prober.cut();
  }

  /// Changes one subscription.
  ///
  /// @return false if the connection ended
  boolean change(Random random) {
    int i = random.nextInt(FILTERS);
    boolean on = states[i] != State.ON;
    states[i] = State.UNKNOWN;
    int packetId = 2 + random.nextInt(1_000);
    Packet response =
        session.request(
            on
                ? new Packet.Subscribe(
                    packetId, Properties.NONE, List.of(MqttSocket.subscription("x/" + i, 1)))
                : new Packet.Unsubscribe(packetId, Properties.NONE, List.of("x/" + i)));
    if (response == null) {
      return false;
    }
    states[i] = on ? State.ON : State.OFF;
    return true;
  }

  /// Publishes to each filter to check which filters are subscribed.
  ///
  /// @return false if a connection ended or a response timed out
  boolean probe() {
    int[] numbers = new int[FILTERS];
    for (int i = 0; i < FILTERS; i++) {
      numbers[i] = prober.publish("", "x/" + i, 1, false, Book::payload);
    }
    int last = prober.publish("", FENCE, 1, false, Book::payload);
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    if (!prober.settle(Duration.ofSeconds(10))
        || !session.await(FENCE + " " + Book.head(FENCE, last), until)) {
      return false;
    }
    for (int i = 0; i < FILTERS; i++) {
      // The marker message on `FENCE` was sent last and has arrived, so the prober's earlier
      // messages have been delivered too.
      boolean subscribed = session.count("x/" + i + " " + Book.head("x/" + i, numbers[i])) > 0;
      if (subscribed && states[i] == State.OFF) {
        history.violation("changer: x/" + i + " is subscribed, its UNSUBACK was seen");
      } else if (!subscribed && states[i] == State.ON) {
        history.violation("changer: x/" + i + " is not subscribed, its SUBACK was seen");
      }
      states[i] = subscribed ? State.ON : State.OFF;
    }
    return true;
  }
}
