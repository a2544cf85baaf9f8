package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;

/// Publishes numbered messages with QoS 1 and 2. After a reconnect, it repeats what was not
/// acknowledged, as MQTT requires.
///
/// Owner: its thread.
final class Publisher {
  private static final int WINDOW_MIN = 16;

  private static final class Flight {
    final String topic;
    final int number;
    boolean hasPubrec;

    Flight(String topic, int number) {
      this.topic = topic;
      this.number = number;
    }
  }

  private final Client client;
  private final String prefix;
  private final DoubleSupplier perSecond;
  private final int window;
  private final Map<Integer, Flight> flights = new LinkedHashMap<>();
  private final int[] lastNumbers = new int[3]; // by QoS
  private int lastPacketId;

  /// @param prefix of its two topics. Below [Topics#RETAINED], its messages are retained
  /// @param perSecond is at its highest now
  Publisher(Client client, String prefix, DoubleSupplier perSecond) {
    this.client = client;
    this.prefix = prefix;
    this.perSecond = perSecond;
    this.window = window(perSecond.getAsDouble());
  }

  static int window(double perSecond) {
    return Math.max(WINDOW_MIN, (int) (perSecond / 4));
  }

  void visit() throws IOException {
    try (Connection connection = client.resume()) {
      for (Map.Entry<Integer, Flight> flight : flights.entrySet()) {
        Flight again = flight.getValue();
        if (client.version().isV5() && !again.hasPubrec) {
          client.record(Kind.REPEATED, again.number, again.topic);
        }
        send(connection, flight.getKey(), again, true);
      }
      long leaving = Client.leavingNanos();
      long next = System.nanoTime();
      long answered = next;
      for (long now = next; now < leaving; now = System.nanoTime()) {
        if (flights.isEmpty()) {
          answered = now;
        } else if (now - answered > Connection.ANSWER_MAX.toNanos()) {
          throw new IOException(connection.node() + " does not acknowledge");
        }
        if (now >= next) {
          long pauseNanos = (long) (1e9 / perSecond.getAsDouble());
          next = Math.max(next + pauseNanos, now - window * pauseNanos);
          if (flights.size() < window) {
            publish(connection);
          }
        }
        Packet answer = connection.receive(next);
        if (answer != null) {
          onAnswer(connection, answer);
          answered = System.nanoTime();
        }
      }
    }
  }

  private void publish(Connection connection) throws IOException {
    int qos = 1 + ThreadLocalRandom.current().nextInt(2);
    var flight = new Flight(prefix + "q" + qos, ++lastNumbers[qos]);
    do {
      // Few IDs, so that a node would soon mistake a new message for one that it should forget.
      lastPacketId = lastPacketId % (2 * window) + 1;
    } while (flights.containsKey(lastPacketId));
    flights.put(lastPacketId, flight);
    client.record(Kind.SENT, flight.number, flight.topic);
    send(connection, lastPacketId, flight, false);
  }

  private void send(Connection connection, int id, Flight flight, boolean again)
      throws IOException {
    connection.send(
        flight.hasPubrec
            ? new Packet.Pubrel(id, ReasonCode.SUCCESS, Properties.NONE)
            : new Packet.Publish(
                again,
                Topics.qos(flight.topic),
                prefix.equals(Topics.RETAINED),
                flight.topic,
                id,
                Properties.NONE,
                Topics.payload(flight.topic, flight.number)));
  }

  private void onAnswer(Connection connection, Packet answer) throws IOException {
    switch (answer) {
      case Packet.Puback(int id, ReasonCode reason, Properties _) when awaits(id, 1, false) ->
          record(Objects.requireNonNull(flights.remove(id)), reason);
      case Packet.Pubrec(int id, ReasonCode reason, Properties _) when awaits(id, 2, false) -> {
        Flight flight = Objects.requireNonNull(flights.remove(id));
        record(flight, reason);
        if (!reason.isError()) {
          flight.hasPubrec = true;
          flights.put(id, flight);
          send(connection, id, flight, false);
        }
      }
      case Packet.Pubcomp(int id, ReasonCode _, Properties _) when awaits(id, 2, true) ->
          flights.remove(id);
      default -> throw connection.unexpected(answer);
    }
  }

  private boolean awaits(int id, int qos, boolean hasPubrec) {
    Flight flight = flights.get(id);
    return flight != null && Topics.qos(flight.topic) == qos && flight.hasPubrec == hasPubrec;
  }

  private void record(Flight flight, ReasonCode reason) {
    client.record(reason.isError() ? Kind.REFUSED : Kind.ACKED, flight.number, flight.topic);
  }
}
