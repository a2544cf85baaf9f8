package io.relais.systemtests.durability.lives;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.durability.lives.Line.Leaving;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// A client with a persistent session and one subscription. It reads at random times, and withholds
/// or loses acks.
///
/// Owner: the thread that runs [Lives].
final class Subscriber {
  /// A received QoS 2 message.
  ///
  /// @param deaths how many times the broker had died when the message arrived
  private record Received(String name, int deaths) {}

  private final Line line;
  private final String filter;
  private final Arrivals arrivals;
  private final boolean keepsSession;

  /// The QoS 2 messages that have arrived but whose PUBREL has not, by packet id.
  private final Map<Integer, Received> unreleased = new HashMap<>();

  /// The packet ids on this connection whose acknowledgement flow is not complete.
  private final Set<Integer> inFlight = new HashSet<>();

  private final List<Packet> unsent = new ArrayList<>();
  private int window = Node.WINDOW_MAX;
  private boolean hasSession;
  private boolean wantsNewSession;
  private boolean isSubscribed;

  /// @param keepsSession whether the client never discards its session
  Subscriber(Line line, String filter, Arrivals arrivals, boolean keepsSession) {
    this.line = line;
    this.filter = filter;
    this.arrivals = arrivals;
    this.keepsSession = keepsSession;
  }

  /// Performs one random action.
  void step(Random random) {
    int choice = random.nextInt(30);
    if (!line.isOpen()) {
      if (choice < 10) { // otherwise stay offline for a while
        wantsNewSession |= !keepsSession && line.version.isV5() && random.nextInt(10) == 0;
        connect(1 + random.nextInt(Node.WINDOW_MAX));
      }
    } else if (choice == 0) {
      connect(1 + random.nextInt(Node.WINDOW_MAX));
    } else if (choice == 1) {
      line.leave(Leaving.values()[random.nextInt(3)]);
    } else {
      receive(random.nextInt(6));
      acknowledge(random.nextInt(4));
    }
  }

  /// Reads and acknowledges all packets that have arrived.
  ///
  /// @return whether there were any
  boolean settle() {
    if (!line.isOpen() || !isSubscribed) {
      connect(Node.WINDOW_MAX);
    }
    boolean received = receive(Integer.MAX_VALUE);
    acknowledge(Integer.MAX_VALUE);
    return received;
  }

  private void connect(int receiveMaximum) {
    var options = new Connecting(line.version, line.id);
    if (wantsNewSession) {
      arrivals.forget();
      isSubscribed = false;
      unreleased.clear();
      options.sessionExpiry(600);
    } else {
      options.persistent();
    }
    if (line.version.isV5()) {
      options.property(Property.RECEIVE_MAXIMUM, receiveMaximum);
      window = receiveMaximum;
    }
    inFlight.clear();
    unsent.clear();
    Packet.Connack connack = line.connect(options);
    if (connack == null) {
      return;
    }
    if (connack.sessionPresent() ? wantsNewSession : hasSession && !wantsNewSession) {
      line.violation("Session Present is " + connack.sessionPresent());
      isSubscribed = false;
      arrivals.forget();
    }
    wantsNewSession = false;
    hasSession = true;
    if (!isSubscribed) {
      subscribe();
    }
  }

  private void subscribe() {
    Packet response =
        line.request(
            new Packet.Subscribe(1, Properties.NONE, List.of(MqttSocket.subscription(filter, 2))));
    if (response instanceof Packet.Suback suback) {
      if (!suback.reasons().equals(List.of(ReasonCode.granted(2)))) {
        line.violation("an unexpected " + suback);
      }
      isSubscribed = true;
      arrivals.subscribed();
    }
  }

  /// @return whether any packet arrived
  private boolean receive(int maxPackets) {
    for (int i = 0; i < maxPackets; i++) {
      switch (line.poll()) {
        case null -> {
          return i > 0;
        }
        case Packet.Publish message -> onMessage(message);
        case Packet.Pubrel(int packetId, ReasonCode _, Properties _) -> {
          unreleased.remove(packetId);
          // add the id, because its PUBLISH may have arrived on an earlier connection
          inFlight.add(packetId);
          unsent.add(new Packet.Pubcomp(packetId, ReasonCode.SUCCESS, Properties.NONE));
        }
        case Packet other -> line.violation("an unexpected " + other);
      }
      if (inFlight.size() > window) {
        line.violation("%s are in flight, the window is %d".formatted(inFlight, window));
      }
    }
    return maxPackets > 0;
  }

  private void onMessage(Packet.Publish message) {
    int packetId = message.packetId();
    String name = Message.name(message.payload());
    if (!inFlight.add(packetId)) {
      line.violation("packet id %d of %s is in use".formatted(packetId, name));
    }
    Received now = new Received(name, line.deaths());
    Received before = message.qos() == 2 ? unreleased.putIfAbsent(packetId, now) : null;
    if (before == null) {
      arrivals.arrived(message, line);
    } else if (!before.name.equals(name)
        || !message.dup()
            // After a crash, the broker may resend a message without DUP, so require DUP only if
            // the broker has not died in between. See docs/internals/crash-tests.md.
            && before.deaths == now.deaths) {
      line.violation(
          "packet id %d stands for %s, which is not released, and now for %s (DUP %s)"
              .formatted(packetId, before.name, name, message.dup()));
    }
    unsent.add(
        message.qos() == 2
            ? new Packet.Pubrec(packetId, ReasonCode.SUCCESS, Properties.NONE)
            : new Packet.Puback(packetId, ReasonCode.SUCCESS, Properties.NONE));
  }

  private void acknowledge(int maxAcks) {
    for (int i = 0; i < maxAcks && !unsent.isEmpty(); i++) {
      Packet ack = unsent.removeFirst();
      switch (ack) {
        case Packet.Puback(int packetId, ReasonCode _, Properties _) -> inFlight.remove(packetId);
        case Packet.Pubcomp(int packetId, ReasonCode _, Properties _) -> inFlight.remove(packetId);
        default -> {}
      }
      line.send(ack);
    }
  }

  void cut() {
    line.leave(Leaving.CUT);
  }

  @Override
  public String toString() {
    return line.id;
  }
}
