package io.relais.broker.inbound;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.PauseReason;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.Outbox;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.trace.MessageTrace;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.PacketIds;
import org.jspecify.annotations.Nullable;

/// Sends a publisher's acknowledgements in the order of its packets, and tracks its unfinished QoS
/// 2 messages.
///
/// Owner: the session's loop. Limits: the receive maximum. MQTT 3.x clients are not told this
/// limit, and some MQTT 5 clients ignore it, so the broker stops reading if more acknowledgements
/// than that are waiting for the store. At the `received` acknowledgement level, messages are
/// acknowledged before the store responds, so reading also stops if that many responses are
/// outstanding.
final class PublishAcks {
  /// The pending acknowledgement for a message that was sent to the store.
  ///
  /// @param ticket the acknowledgement's position in the [AckRing], or [#NO_TICKET] if it does not
  ///   wait for the store
  /// @param requestedLevel how safely the client asked for the message to be stored before it is
  ///   acknowledged, or null if the client did not ask
  /// @param survives whether the store keeps the message. If false, the message goes to the store
  ///   only to record its packet ID or to stay in order
  /// @param sinceNanos when the client started to wait, or 0 if the wait is not measured
  /// @param trace the message's trace, or null if it is not traced
  record Owed(
      int qos,
      int packetId,
      long ticket,
      @Nullable AckLevel requestedLevel,
      boolean survives,
      long sinceNanos,
      @Nullable MessageTrace trace) {
    private static final long NO_TICKET = -1;

    /// Whether the acknowledgement is sent before the store responds.
    boolean isAhead() {
      return qos > 0 && ticket == NO_TICKET;
    }
  }

  private record Refusal(long ticket, ReasonCode reason, String detail) {}

  private final SessionStatus session;
  private final int receiveMaximum;
  private final Loop loop;
  private final ConnectionControl connection;
  private final Outbox out;
  private final ProtocolVersion version;
  private final boolean v5;
  private final AckRing waiting = new AckRing();
  // packet IDs of QoS 2 messages between PUBLISH and PUBCOMP
  private final PacketIds openIds = new PacketIds();
  // if set, the reason for closing the connection after the pending acks are sent
  private @Nullable String undecided;
  // the earliest refused message of a 3.x client; the connection closes once the acks before it are
  // sent
  private @Nullable Refusal refusal;
  private int unreleased; // the number of this connection's QoS 2 messages that await PUBREL
  private int ahead; // messages acknowledged early that still await the store's response

  PublishAcks(SessionStatus session, ConnectionControl connection, int receiveMaximum) {
    this.session = session;
    this.receiveMaximum = receiveMaximum;
    this.loop = session.loop();
    this.connection = connection;
    this.out = connection.outbox();
    this.version = session.client().version();
    this.v5 = version.isV5();
  }

  /// Restores the packet IDs of QoS 2 messages for which an earlier connection has not sent PUBREL
  /// yet. If the client resends such a message, it must get a successful PUBREC, even if a new
  /// message would be refused now. After a refusal, the client would reuse the packet ID while the
  /// store still remembers it, so its next message would look like a duplicate.
  void open(Outcome.Claimed claimed) {
    claimed.receivedIds().stream().forEach(openIds::add);
  }

  /// Whether a QoS 2 message with this packet ID was accepted and not released yet.
  boolean isOpen(int packetId) {
    return openIds.contains(packetId);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Whether the number of unreleased QoS 2 messages has reached the receive maximum. Pausing the
  /// client would not help, because its PUBREL packets must still be read.
  boolean isFullOfUnreleased() {
    return unreleased >= receiveMaximum;
  }

  /// Records that a QoS 2 message was accepted.
  void begin(int packetId) {
    openIds.add(packetId);
    unreleased++;
  }

  ReasonCode successReason(boolean unmatched) {
    return v5 && unmatched ? ReasonCode.NO_MATCHING_SUBSCRIBERS : ReasonCode.SUCCESS;
  }

  // ---- acknowledgements that do not wait for the store

  /// Acknowledges a message that was accepted.
  void acknowledge(
      int qos,
      int packetId,
      ReasonCode reason,
      @Nullable AckLevel requestedLevel,
      @Nullable MessageTrace trace) {
    if (trace != null) {
      trace.acknowledged(reason);
    }
    if (waiting.isEmpty() && requestedLevel == null) {
      out.writeAck(
          qos == 1 ? PacketType.PUBACK : PacketType.PUBREC, packetId, reason.code(), version);
      return;
    }
    send(
        ack(
            qos,
            packetId,
            reason,
            requestedLevel == null ? Properties.NONE : AckLevel.RECEIVED.answer()));
  }

  /// Acknowledges a retransmitted QoS 2 message. [MQTT-4.3.3-10]
  void repeat(int packetId, @Nullable AckLevel requestedLevel) {
    Properties levelProperties =
        requestedLevel == null ? Properties.NONE : AckLevel.RECEIVED.answer();
    send(new Packet.Pubrec(packetId, ReasonCode.SUCCESS, levelProperties));
  }

  /// Refuses a message. An MQTT 5.0 client is told the reason. MQTT 3.x cannot report errors, so a
  /// 3.x client gets a normal acknowledgement. [v3:MQTT-3.3.5-2]
  void refuse(int qos, int packetId, ReasonCode reason, String detail) {
    if (qos == 0) {
      return;
    }
    if (qos == 2 && !v5) {
      // a 3.x client cannot see the refusal, so it will send PUBREL for this packet ID
      openIds.add(packetId);
    }
    Properties properties =
        v5 ? Properties.builder().add(Property.REASON_STRING, detail).build() : Properties.NONE;
    send(ack(qos, packetId, reason, properties)); // [MQTT-4.3.3-9]
  }

  /// Ends the connection because a policy or interceptor failed to decide about a message. The
  /// earlier messages are acknowledged first, so that the client does not resend them.
  void closeUndecided(String detail) {
    undecided = detail;
    connection.pause(PauseReason.ANSWER);
    sendAcks();
  }

  private static Packet ack(int qos, int packetId, ReasonCode reason, Properties properties) {
    return qos == 1
        ? new Packet.Puback(packetId, reason, properties)
        : new Packet.Pubrec(packetId, reason, properties);
  }

  private void send(Packet ack) {
    waiting.complete(reserve(), ack);
    sendAcks();
  }

  // ---- acknowledgements that may wait for the store

  /// Creates the pending acknowledgement for a message that goes to the store.
  ///
  /// @param required how safely the message must be stored before it is acknowledged
  Owed owe(
      int qos,
      int packetId,
      AckLevel required,
      @Nullable AckLevel requestedLevel,
      boolean survives,
      @Nullable MessageTrace trace) {
    boolean waits = qos > 0 && required != AckLevel.RECEIVED;
    long ticket = waits ? reserve() : Owed.NO_TICKET;
    long sinceNanos = waits ? loop.ackSinceNanos() : 0;
    return new Owed(qos, packetId, ticket, requestedLevel, survives, sinceNanos, trace);
  }

  /// Makes an acknowledgement wait for the store even at the `received` level, because its message
  /// may be refused.
  Owed awaitingStore(Owed owed) {
    return owed.isAhead()
        ? owe(
            owed.qos(),
            owed.packetId(),
            AckLevel.PERSISTED,
            owed.requestedLevel(),
            owed.survives(),
            owed.trace())
        : owed;
  }

  /// Acknowledges before the store responds.
  void acknowledgeAhead(Owed owed, ReasonCode reason) {
    ahead++;
    if (ahead >= receiveMaximum) {
      connection.pause(PauseReason.ACKS);
    }
    acknowledge(owed.qos(), owed.packetId(), reason, owed.requestedLevel(), owed.trace());
  }

  /// Called when the store has responded for a message that was already acknowledged.
  void onCaughtUp() {
    ahead--;
    if (session.isOpen()) {
      resumeIfBelowLimit();
    }
  }

  /// Sends the acknowledgement as soon as the earlier ones have been sent.
  void complete(Owed owed, ReasonCode reason, Properties properties) {
    loop.onAck(owed.sinceNanos());
    if (owed.trace() != null) {
      owed.trace().acknowledged(reason);
    }
    if (owed.qos() == 2 && reason.isError()) {
      closeId(owed.packetId());
    }
    waiting.complete(owed.ticket(), ack(owed.qos(), owed.packetId(), reason, properties));
    sendAcks();
  }

  /// Reserves a position in the acknowledgement order.
  private long reserve() {
    if (waiting.size() >= receiveMaximum) {
      connection.pause(PauseReason.ACKS);
    }
    return waiting.reserve();
  }

  private void sendAcks() {
    for (Packet ack; (ack = waiting.poll()) != null; ) {
      connection.send(ack);
    }
    Refusal due = refusal;
    if (due != null && waiting.isFirst(due.ticket)) {
      refusal = null;
      connection.closeRefused(due.reason, due.detail);
      return;
    }
    if (undecided != null && waiting.isEmpty()) {
      connection.closeUndecided(undecided);
      return;
    }
    resumeIfBelowLimit();
    connection.endIfHandled();
  }

  /// Refuses the message of a 3.x client by ending its connection. The earlier messages are
  /// acknowledged first, so that the client does not resend them.
  void closeRefused(Owed owed, ReasonCode reason, String detail) {
    if (refusal == null || owed.ticket() < refusal.ticket) {
      refusal = new Refusal(owed.ticket(), reason, detail);
    }
    connection.pause(PauseReason.ANSWER);
    sendAcks();
  }

  private void resumeIfBelowLimit() {
    int resumeThreshold = receiveMaximum / 2 + 1;
    if (waiting.size() < resumeThreshold && ahead < resumeThreshold) {
      connection.resume(PauseReason.ACKS);
    }
  }

  // ---- the second half of QoS 2

  void onPubrel(int packetId) {
    if (session.isPersistent()) {
      long ticket = waiting.reserve();
      loop.lane()
          .submit(
              new Command.PubrelReceived(session.clientId(), session.epoch(), packetId),
              outcome -> {
                if (session.isOpen() && outcome instanceof Outcome.Found found) {
                  // Also check `openIds`: if PUBREC was sent early and the store then refused the
                  // message, the store does not know the packet ID.
                  boolean known = found.found() || openIds.contains(packetId);
                  closeId(packetId);
                  waiting.complete(ticket, pubcomp(packetId, known));
                  sendAcks();
                }
              });
      return;
    }
    boolean known = openIds.contains(packetId);
    closeId(packetId);
    if (waiting.isEmpty()) {
      int code = v5 && !known ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND.code() : 0;
      out.writeAck(PacketType.PUBCOMP, packetId, code, version);
    } else {
      send(pubcomp(packetId, known));
    }
  }

  private Packet pubcomp(int packetId, boolean known) {
    return new Packet.Pubcomp(
        packetId,
        known || !v5 ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND,
        Properties.NONE);
  }

  /// Releases a packet ID whose PUBREL will never come.
  void forget(int packetId) {
    loop.lane()
        .submit(
            new Command.PubrelReceived(session.clientId(), session.epoch(), packetId),
            unused -> {});
    closeId(packetId);
  }

  private void closeId(int packetId) {
    if (openIds.remove(packetId)) {
      unreleased = Math.max(0, unreleased - 1);
    }
  }
}
