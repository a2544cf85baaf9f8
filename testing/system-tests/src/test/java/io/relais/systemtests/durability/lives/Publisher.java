package io.relais.systemtests.durability.lives;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.durability.lives.Line.Leaving;
import io.relais.systemtests.durability.lives.Message.Fate;
import io.relais.testkit.Connecting;
import io.relais.testkit.InFlightMessages;
import java.util.List;
import java.util.Random;

/// A client that publishes at QoS 1 and 2. It follows the protocol, but does not always read its
/// acks before its connection ends, and then resends the messages.
///
/// Owner: the thread that runs [Lives].
final class Publisher {
  private final Line line;
  private final Node node;
  private final Messages messages;
  private final Rules rules;
  private final InFlightMessages<Message> inFlight = new InFlightMessages<>();
  private boolean hasSession;
  private boolean wantsNewSession;
  private int lastNumber;

  Publisher(Line line, Node node, Messages messages, Rules rules) {
    this.line = line;
    this.node = node;
    this.messages = messages;
    this.rules = rules;
  }

  /// Performs one random action.
  void step(Random random) {
    int choice = random.nextInt(40);
    if (!line.isOpen() || choice == 0) {
      wantsNewSession |= line.version.isV5() && random.nextInt(15) == 0;
      connect();
    } else if (choice == 1) {
      line.leave(Leaving.values()[random.nextInt(3)]);
    } else {
      if (choice > 5) {
        readAcks();
      }
      while (inFlight.size() < Node.RECEIVE_MAXIMUM && random.nextInt(3) > 0) {
        publish(random);
      }
    }
  }

  /// Reconnects if necessary and reads acks, without publishing new messages.
  ///
  /// @return whether all messages are acknowledged
  boolean settle() {
    if (!line.isOpen()) {
      connect();
    }
    readAcks();
    return inFlight.size() == 0;
  }

  private void connect() {
    Connecting options = new Connecting(line.version, line.id);
    if (wantsNewSession) {
      // the new session does not resend these messages, so they may or may not arrive
      inFlight.clear();
      options.sessionExpiry(600);
    } else {
      options.persistent();
    }
    Packet.Connack connack = line.connect(options);
    if (connack == null) {
      return;
    }
    if (connack.sessionPresent() ? wantsNewSession : hasSession && !wantsNewSession) {
      line.violation("Session Present is " + connack.sessionPresent());
      inFlight.clear();
    }
    wantsNewSession = false;
    hasSession = true;
    inFlight.resend(Message::sent, line::send);
  }

  private void publish(Random random) {
    int qos = 1 + random.nextInt(2);
    int choice = random.nextInt(20);
    // Only MQTT 5 clients send retained or delayed messages, which the broker may refuse. MQTT 3.x
    // cannot report a refusal, so a 3.x client would resend such a message forever.
    boolean v5 = line.version.isV5();
    boolean retain = v5 && choice < 2;
    int delay = v5 && choice == 2 ? 1 + random.nextInt(3) : 0;
    String prefix =
        retain
            ? Shelf.PREFIX
            : delay > 0 ? "w/" : choice < 6 ? "s/" : choice < 8 ? Rules.PREFIX : "x/";
    // Use a separate topic for each QoS, because MQTT does not order messages across QoS levels: a
    // resent QoS 1 message could replace a later QoS 2 message.
    String topic = prefix + line.id + "/" + qos;
    var message = new Message(line.id, ++lastNumber, topic, qos);
    message.delaySeconds = delay;
    message.isOrdered = delay == 0;
    message.rules = rules.version();
    Properties.Builder properties = Properties.builder();
    if (v5 && random.nextInt(8) == 0) {
      message.expirySeconds = 1 + random.nextInt(2);
      properties.add(Property.MESSAGE_EXPIRY_INTERVAL, (long) message.expirySeconds);
    }
    messages.add(message);
    var packet =
        new Packet.Publish(
            false,
            qos,
            retain,
            delay == 0 ? topic : "$delayed/" + delay + "/" + topic,
            packetId(random),
            properties.build(),
            retain ? Shelf.payload(message) : message.payload());
    inFlight.add(packet, message);
    message.sent();
    line.send(packet);
  }

  /// Picks a packet id from a small range, so that ids are reused often.
  private int packetId(Random random) {
    int packetId;
    do {
      packetId = 1 + random.nextInt(2 * Node.RECEIVE_MAXIMUM);
    } while (inFlight.contains(packetId));
    return packetId;
  }

  /// Processes the acks that have arrived.
  private void readAcks() {
    for (Packet packet; (packet = line.poll()) != null; ) {
      if (!inFlight.acknowledge(packet, this::onResult, line::send)) {
        line.violation("an unexpected " + packet);
      }
    }
  }

  private void onResult(Message message, ReasonCode reason) {
    if (!applyAck(message, reason)) {
      line.violation("an unexpected " + reason + " for " + message);
    }
  }

  /// Updates the message's expected outcome from its ack.
  ///
  /// @return whether the reason code is allowed for this message
  private boolean applyAck(Message message, ReasonCode reason) {
    Rules.State allowed =
        message.topic.startsWith(Rules.PREFIX) ? rules.since(message.rules) : Rules.State.OPEN;
    if (reason.isError()) {
      // A refused message must never arrive, unless it is a resent QoS 1 message, whose earlier
      // copy the broker may have accepted.
      message.fate = message.copies == 1 || message.qos == 2 ? Fate.NEVER : Fate.MAY;
      return reason == ReasonCode.NOT_AUTHORIZED
          ? allowed != Rules.State.OPEN
          : reason == ReasonCode.QUOTA_EXCEEDED && node.mayRefuse(message);
    }
    switch (allowed) {
      case OPEN -> {
        message.acknowledged();
        messages.markPersisted(message);
      }
      case UNSURE -> {}
      case CLOSED -> {
        // the access rules denied the message, but MQTT 3.x clients still get a normal ack
        message.fate = Fate.NEVER;
        return !line.version.isV5();
      }
    }
    return true;
  }

  List<Message> inFlight() {
    return inFlight.messages();
  }

  void cut() {
    line.leave(Leaving.CUT);
  }

  @Override
  public String toString() {
    return line.id;
  }
}
