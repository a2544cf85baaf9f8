package io.relais.testkit;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The session state of a test client that publishes with QoS 1 and 2. It outlives connections,
/// matches acknowledgements to messages, and resends unacknowledged packets. Methods call their
/// callback before they send a PUBREL or resend a PUBLISH, so the test learns of the event even if
/// the write fails.
///
/// Owner: its client, which must not use it from two threads at once. Limits: the number of
/// messages that the client keeps in flight.
///
/// @param <M> the type by which the test identifies a message
public final class InFlightMessages<M> {
  /// Writes a packet to the current connection.
  public interface Sender<E extends Exception> {
    void send(Packet packet) throws E;
  }

  private record Entry<M>(Packet.Publish publish, M message, boolean hasPubrec) {}

  /// The in-flight messages by packet ID, in the order in which the pending PUBLISH or PUBREL was
  /// first sent.
  private final Map<Integer, Entry<M>> entries = new LinkedHashMap<>();

  private int lastPacketId;

  /// Returns the next unused packet ID, and starts again at 1 after `max`.
  public int nextPacketId(int max) {
    do {
      lastPacketId = lastPacketId % max + 1;
    } while (contains(lastPacketId));
    return lastPacketId;
  }

  /// Call this before sending the packet, so that it is resent even if the write fails.
  public void add(Packet.Publish publish, M message) {
    entries.put(publish.packetId(), new Entry<>(publish, message, false));
  }

  /// Handles a packet from the server, and responds to a successful PUBREC with PUBREL.
  ///
  /// @param onResult receives the reason code of the message's PUBACK or PUBREC
  /// @return false if no message is waiting for this packet, which is a protocol violation
  public <E extends Exception> boolean acknowledge(
      Packet packet, BiConsumer<M, ReasonCode> onResult, Sender<E> sender) throws E {
    switch (packet) {
      case Packet.Puback(int id, ReasonCode reason, Properties _) when awaits(id, 1, false) ->
          onResult.accept(remove(id).message(), reason);
      case Packet.Pubrec(int id, ReasonCode reason, Properties _) when awaits(id, 2, false) -> {
        Entry<M> entry = remove(id);
        onResult.accept(entry.message(), reason);
        if (!reason.isError()) {
          entries.put(id, new Entry<>(entry.publish(), entry.message(), true));
          sender.send(pubrel(id));
        }
      }
      case Packet.Pubcomp(int id, ReasonCode _, Properties _) when awaits(id, 2, true) ->
          entries.remove(id);
      default -> {
        return false;
      }
    }
    return true;
  }

  private boolean awaits(int packetId, int qos, boolean hasPubrec) {
    Entry<M> entry = entries.get(packetId);
    return entry != null && entry.publish().qos() == qos && entry.hasPubrec() == hasPubrec;
  }

  private Entry<M> remove(int packetId) {
    return Objects.requireNonNull(entries.remove(packetId));
  }

  /// Resends the unacknowledged PUBLISH and PUBREL packets after a reconnect.
  ///
  /// @param onRepublish receives each message whose PUBLISH is about to be resent
  public <E extends Exception> void resend(Consumer<M> onRepublish, Sender<E> sender) throws E {
    // [MQTT-4.4.0-1] [MQTT-4.6.0-1] [MQTT-4.6.0-4]
    for (Entry<M> entry : entries.values()) {
      Packet.Publish first = entry.publish();
      if (entry.hasPubrec()) {
        sender.send(pubrel(first.packetId()));
      } else {
        onRepublish.accept(entry.message());
        sender.send(
            new Packet.Publish(
                true,
                first.qos(),
                first.retain(),
                first.topic(),
                first.packetId(),
                first.properties(),
                first.payload()));
      }
    }
  }

  private static Packet pubrel(int packetId) {
    return new Packet.Pubrel(packetId, ReasonCode.SUCCESS, Properties.NONE);
  }

  /// Makes [#resend] publish every message again, for a server that has lost the session.
  public void forgetPubrecs() {
    entries.replaceAll((_, entry) -> new Entry<>(entry.publish(), entry.message(), false));
  }

  public void clear() {
    entries.clear();
  }

  public boolean contains(int packetId) {
    return entries.containsKey(packetId);
  }

  public int size() {
    return entries.size();
  }

  public List<M> messages() {
    return entries.values().stream().map(Entry::message).toList();
  }
}
