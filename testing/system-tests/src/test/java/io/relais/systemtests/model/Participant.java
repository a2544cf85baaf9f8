package io.relais.systemtests.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.model.SessionModel.Message;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client that takes part in a randomly generated sequence of actions. It implements the protocol
/// by hand, randomly sends or withholds acks, and checks incoming messages against its
/// [SessionModel].
///
/// Owner: the thread that runs the sequence.
final class Participant implements AutoCloseable {
  private static final int PACKETS_MAX = 100_000;

  private final String id;
  private final ProtocolVersion version;
  private final BrokerUnderTest broker;
  private final Random random;
  private final int receiveMaximum;

  /// The model of the current session, which may or may not outlive the connection, or null if
  /// there is no session.
  private @Nullable SessionModel session;

  private boolean lasting;
  private @Nullable MqttSocket socket;
  private boolean ackingAll;
  private int lastPacketId;
  private int lastNumber;

  /// The QoS 1 and 2 messages that arrived on this connection and are not fully acknowledged, as a
  /// map from packet id to payload.
  private final Map<Integer, String> open = new HashMap<>();

  /// The packet ids of QoS 2 messages that arrived in this session and whose PUBREL has not arrived
  /// yet.
  private final Set<Integer> unreleased = new HashSet<>();

  /// The payloads of QoS 1 messages that have already arrived in this session, and may therefore be
  /// redelivered.
  private final Set<String> unacked = new HashSet<>();

  /// A message that was sent but whose connection was lost before the ack, or null.
  private @Nullable Message unsure;

  private int unsureId;

  Participant(String id, ProtocolVersion version, BrokerUnderTest broker, Random random) {
    this.id = id;
    this.version = version;
    this.broker = broker;
    this.random = random;
    this.receiveMaximum = 1 + random.nextInt(12);
  }

  @Nullable SessionModel session() {
    return session;
  }

  boolean isConnected() {
    return socket != null;
  }

  String conversation() {
    return socket == null ? id + " is not connected" : socket.conversation();
  }

  /// Connects. If the client is already connected, the new connection takes over its session.
  ///
  /// @param persistent whether the session should outlive the connection; ignored for a clean
  ///   session in MQTT 3.x
  /// @return the message that must be sent again with [#resend()], or null
  @Nullable Message connect(boolean clean, boolean persistent) {
    boolean lasting = persistent && (version.isV5() || !clean);
    boolean present = !clean && session != null && this.lasting;
    MqttSocket former = socket;
    MqttSocket next = new MqttSocket(id, broker.link(), version);
    socket = next;
    Packet.Connack connack = next.connect(id, options -> connecting(options, clean, lasting));
    if (former != null) {
      former.close();
      if (session != null) {
        session.disconnected();
      }
    }
    if (version != ProtocolVersion.MQTT_3_1 && connack.sessionPresent() != present) {
      throw new AssertionError(
          "%s: Session Present is %s, not %s".formatted(id, connack.sessionPresent(), present));
    }
    this.lasting = lasting;
    open.clear();
    if (!present) {
      session = new SessionModel();
      unreleased.clear();
      unacked.clear();
      unsure = null;
    }
    return unsure;
  }

  void resend() {
    Message again = requireNonNull(unsure);
    send(again, unsureId, true);
    finish(again, unsureId);
    unsure = null;
  }

  private Connecting connecting(Connecting options, boolean clean, boolean lasting) {
    if (version.isV5()) {
      options.property(Property.RECEIVE_MAXIMUM, receiveMaximum);
      if (lasting) {
        options.sessionExpiry(600);
      }
      return clean ? options : options.resuming();
    }
    // In MQTT 3.x, a single flag controls both clean start and persistence.
    return lasting ? options.resuming() : options;
  }

  /// Ends the connection.
  ///
  /// @param orderly whether to send DISCONNECT
  void end(boolean orderly) {
    MqttSocket ending = required();
    socket = null;
    if (orderly) {
      ending.send(new Packet.Disconnect(ReasonCode.SUCCESS, Properties.NONE));
      ending.close();
    } else {
      ending.cut();
    }
    if (!lasting) {
      session = null;
    } else if (session != null) {
      session.disconnected();
    }
  }

  /// @param adrift the messages that the broker may still be routing
  void subscribe(String filter, int qos, List<Message> adrift) {
    model().subscribing(filter, qos, adrift);
    int packetId = nextPacketId();
    required().sendSubscribe(packetId, filter, qos);
    Packet.Suback suback = until(Packet.Suback.class);
    if (suback.packetId() != packetId
        || !suback.reasons().equals(List.of(ReasonCode.granted(qos)))) {
      throw new AssertionError(id + ": an unexpected SUBACK: " + suback);
    }
  }

  void unsubscribe(String filter) {
    required().send(new Packet.Unsubscribe(nextPacketId(), Properties.NONE, List.of(filter)));
    until(Packet.Unsuback.class);
    model().unsubscribed(filter);
  }

  /// Creates this publisher's next message, without sending it.
  Message next(String topic, int qos) {
    return new Message(id, ++lastNumber, topic, qos);
  }

  /// Publishes a message and completes its acknowledgement flow.
  void publish(Message message) {
    int packetId = message.qos() > 0 ? nextPacketId() : 0;
    send(message, packetId, false);
    if (message.qos() > 0) {
      finish(message, packetId);
    } else {
      pump();
    }
  }

  /// Publishes at QoS 1 or 2, and drops the connection before the ack can be read.
  void publishAndLose(Message message) {
    unsureId = nextPacketId();
    unsure = message;
    send(message, unsureId, false);
    end(false);
  }

  private void send(Message message, int packetId, boolean dup) {
    required()
        .send(
            new Packet.Publish(
                dup,
                message.qos(),
                false,
                message.topic(),
                packetId,
                Properties.NONE,
                message.payload().getBytes(UTF_8)));
  }

  private void finish(Message message, int packetId) {
    if (message.qos() == 1) {
      accepted(until(Packet.Puback.class).packetId() == packetId, "PUBACK", packetId);
    } else {
      accepted(until(Packet.Pubrec.class).packetId() == packetId, "PUBREC", packetId);
      required().sendPubrel(packetId);
      accepted(until(Packet.Pubcomp.class).packetId() == packetId, "PUBCOMP", packetId);
    }
  }

  private void accepted(boolean fits, String packetType, int packetId) {
    if (!fits) {
      throw new AssertionError("%s: expected %s %d".formatted(id, packetType, packetId));
    }
  }

  /// Processes all packets that have arrived so far.
  void pump() {
    required().sendPing();
    until(Packet.Pingresp.class);
  }

  /// Stops withholding acks. Acks that were already withheld are never sent on this connection.
  void ackAll() {
    ackingAll = true;
  }

  private <P extends Packet> P until(Class<P> type) {
    for (int i = 0; i < PACKETS_MAX; i++) {
      Packet packet = required().expectPacket();
      if (type.isInstance(packet)) {
        return type.cast(packet);
      }
      switch (packet) {
        case Packet.Publish publish -> arrived(publish);
        case Packet.Pubrel(int packetId, ReasonCode _, Properties _) -> released(packetId);
        default -> throw new AssertionError(id + ": an unexpected " + packet);
      }
    }
    throw new AssertionError(id + ": no " + type.getSimpleName() + " among many packets");
  }

  private void arrived(Packet.Publish publish) {
    String payload = new String(publish.payload(), UTF_8);
    int packetId = publish.packetId();
    String problem = "";
    if (publish.qos() == 0) {
      problem = model().arrived(payload, publish.topic(), 0, false);
    } else {
      if (open.put(packetId, payload) != null) {
        problem = "its packet id is in use on this connection";
      } else if (version.isV5() && open.size() > receiveMaximum) {
        problem = "it goes beyond the Receive Maximum of " + receiveMaximum;
      } else if (publish.qos() == 1) {
        boolean again = publish.dup() && unacked.contains(payload);
        problem = model().arrived(payload, publish.topic(), 1, again);
        unacked.add(payload);
        if (acks()) {
          required().sendPuback(packetId);
          open.remove(packetId);
        }
      } else {
        if (unreleased.add(packetId)) {
          problem = model().arrived(payload, publish.topic(), 2, false);
        } else if (!publish.dup()) {
          problem = "it is a repetition without DUP";
        }
        if (acks()) {
          required().sendPubrec(packetId);
        }
      }
    }
    if (!problem.isEmpty()) {
      throw new AssertionError("%s got %s (\"%s\"): %s".formatted(id, publish, payload, problem));
    }
  }

  private void released(int packetId) {
    unreleased.remove(packetId);
    if (acks()) {
      required().sendPubcomp(packetId);
      open.remove(packetId);
    }
  }

  private boolean acks() {
    return ackingAll || random.nextInt(5) > 0;
  }

  private int nextPacketId() {
    do {
      lastPacketId = lastPacketId % 0xFFFF + 1;
    } while (unsure != null && lastPacketId == unsureId);
    return lastPacketId;
  }

  private MqttSocket required() {
    if (socket == null) {
      throw new IllegalStateException(id + " is not connected");
    }
    return socket;
  }

  private SessionModel model() {
    if (session == null) {
      throw new IllegalStateException(id + " has no session");
    }
    return session;
  }

  @Override
  public void close() {
    if (socket != null) {
      socket.close();
    }
  }
}
