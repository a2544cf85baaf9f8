package io.relais.lab.simulation;

import io.relais.lab.Event.Kind;
import io.relais.storage.Command;
import io.relais.storage.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Publishes numbered messages at QoS 1 and 2. After a reconnect, it resends the unacknowledged
/// messages. It reuses each packet ID as early as MQTT allows.
///
/// Owner: the simulation's thread.
final class SimulatedPublisher {
  private static final int WINDOW = 6;

  private final SimulatedClient client;
  private final String prefix;
  private final Map<Integer, Message> unacknowledged = new LinkedHashMap<>(); // by packet ID
  private final Set<Integer> awaitingPubcomp = new TreeSet<>();
  private int published;

  SimulatedPublisher(SimulatedClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  void start() {
    client.keepReconnecting(() -> client.resume(this::onConnected));
  }

  private void onConnected(SimulatedConnection connection) {
    awaitingPubcomp.forEach(id -> sendPubrel(connection, id));
    unacknowledged.forEach((id, message) -> send(connection, id, message));
    connection.repeat(1_500, () -> publishNext(connection));
  }

  private void publishNext(SimulatedConnection connection) {
    for (int id = 1; id <= WINDOW; id++) {
      if (!unacknowledged.containsKey(id) && !awaitingPubcomp.contains(id)) {
        String topic = prefix + "q" + (1 + published % 2);
        int number = 1 + published / 2;
        published++;
        Message message = SimulatedClient.message(topic, number);
        client.record(Kind.SENT, number, topic);
        unacknowledged.put(id, message);
        send(connection, id, message);
        return;
      }
    }
  }

  private void send(SimulatedConnection connection, int id, Message message) {
    connection.publish(
        message,
        message.qos() == 2 ? id : 0,
        () -> {
          client.record(Kind.ACKED, SimulatedClient.number(message), message.topic());
          unacknowledged.remove(id);
          if (message.qos() == 2) {
            awaitingPubcomp.add(id);
            sendPubrel(connection, id);
          }
        });
  }

  private void sendPubrel(SimulatedConnection connection, int id) {
    connection.submit(
        new Command.PubrelReceived(client.name(), connection.epoch(), id),
        () -> awaitingPubcomp.remove(id));
  }
}
