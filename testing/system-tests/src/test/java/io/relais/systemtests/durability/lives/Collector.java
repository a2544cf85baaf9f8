package io.relais.systemtests.durability.lives;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.durability.lives.Line.Leaving;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// A client that subscribes to all retained messages, and starts over with a new persistent session
/// once it has received them. Whatever happens to the broker after SUBACK, the broker must deliver
/// the retained messages that existed at that time.
///
/// Owner: the thread that runs [Lives].
final class Collector {
  private final Line line;
  private final Shelf shelf;
  private final boolean mayDrop;

  /// The topics whose retained message this client still expects. A topic is removed when that
  /// message arrives, or a message that replaced it.
  private final Set<String> owed = new TreeSet<>();

  private boolean isSubscribed;
  private boolean hasNewSession;

  /// @param mayDrop whether the queue is so small that other messages may evict the expected ones
  Collector(Line line, Shelf shelf, boolean mayDrop) {
    this.line = line;
    this.shelf = shelf;
    this.mayDrop = mayDrop;
  }

  /// Performs one random action.
  void step(Random random) {
    if (isSubscribed && owed().isEmpty() && random.nextInt(4) == 0) {
      owed.clear();
      isSubscribed = false;
      hasNewSession = false;
      connect();
    } else if (!line.isOpen()) {
      connect();
    } else if (random.nextInt(4) == 0) {
      line.leave(Leaving.values()[random.nextInt(3)]);
    } else {
      receive();
    }
  }

  /// Reconnects and subscribes if necessary, and processes the packets that have arrived.
  ///
  /// @return whether any packet arrived
  boolean settle() {
    if (!line.isOpen() || !isSubscribed) {
      connect();
    }
    return receive();
  }

  /// Returns the topics on which a message must still arrive. A topic is excluded if its retained
  /// message was replaced by one that expires, because it is then possible that neither message
  /// arrives.
  Set<String> owed() {
    if (mayDrop || owed.isEmpty()) {
      return Set.of();
    }
    Set<String> lasting = shelf.topics();
    lasting.retainAll(owed);
    return lasting;
  }

  private void connect() {
    var options = new Connecting(line.version, line.id).sessionExpiry(600);
    if (hasNewSession) {
      options.resuming();
    }
    Packet.Connack connack = line.connect(options);
    if (connack == null) {
      return;
    }
    if (connack.sessionPresent() != hasNewSession) {
      line.violation("Session Present is " + connack.sessionPresent());
    }
    hasNewSession = true;
    if (!isSubscribed) {
      Set<String> retainedTopics = shelf.topics();
      Packet response =
          line.request(
              new Packet.Subscribe(
                  1, Properties.NONE, List.of(MqttSocket.subscription(Shelf.PREFIX + "#", 1))));
      isSubscribed = response instanceof Packet.Suback;
      if (isSubscribed) {
        owed.addAll(retainedTopics);
      }
    }
  }

  private boolean receive() {
    boolean received = false;
    for (Packet packet; (packet = line.poll()) != null; received = true) {
      if (packet instanceof Packet.Publish message && message.qos() == 1) {
        owed.remove(message.topic());
        line.send(new Packet.Puback(message.packetId(), ReasonCode.SUCCESS, Properties.NONE));
      } else {
        line.violation("an unexpected " + packet);
      }
    }
    return received;
  }

  void cut() {
    line.leave(Leaving.CUT);
  }
}
