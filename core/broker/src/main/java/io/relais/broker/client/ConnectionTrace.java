package io.relais.broker.client;

import io.relais.broker.access.Client;
import io.relais.broker.loop.Outbox;
import io.relais.broker.trace.Probe;
import io.relais.broker.trace.Timeline;
import io.relais.broker.trace.TimelineEntry;
import io.relais.broker.trace.TimelineEntry.Direction;
import io.relais.broker.trace.Watch;
import io.relais.broker.trace.Watches;
import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// Records a connection's activity for operators in the loop's [Timeline], a buffer of recent
/// packets and events. PUBLISH, its acknowledgements and pings are normally left out. While an
/// operator is tracing the client, every packet is recorded.
///
/// Owner: the connection's loop.
public final class ConnectionTrace {
  private final Timeline timeline;
  private final Watches watches;
  private final Outbox outbox;
  private final SocketAddress address;
  private @Nullable Client client; // null until CONNECT arrives
  private @Nullable String claimedName; // the user name in CONNECT, until the login completes
  private @Nullable Probe probe; // null unless an operator is tracing this client

  public ConnectionTrace(Timeline timeline, Watches watches, Outbox outbox, SocketAddress address) {
    this.timeline = timeline;
    this.watches = watches;
    this.outbox = outbox;
    this.address = address;
  }

  /// @param claimed the user name in CONNECT, which has not been verified yet
  public void onConnect(Client connecting, @Nullable String claimed) {
    claimedName = claimed;
    onRenamed(connecting);
  }

  /// Called when the client's ID or user name has changed.
  public void onRenamed(Client known) {
    client = known;
    refreshWatches();
  }

  /// Called when the login is complete, so the user name in CONNECT no longer matters.
  public void onOpen() {
    claimedName = null;
    refreshWatches();
  }

  /// Starts or stops recording all packets, depending on whether an operator is tracing this
  /// client.
  public void refreshWatches() {
    if (client == null || probe == null && watches.isEmpty()) {
      return;
    }
    String id = client.clientId();
    String name = client.username() == null ? claimedName : client.username();
    Watch[] found = watches.of(id, name, address);
    probe =
        found.length == 0
            ? null
            : new Probe(timeline, id, name, addressText(), client.version(), found);
    outbox.watch(probe);
  }

  /// Records a packet before it is handled, if an operator is tracing the client.
  public void received(byte[] array, int at, int end) {
    if (probe != null) {
      probe.received(array, at, end);
    }
  }

  /// Records a packet in the loop's buffer of recent client activity, unless it is a PUBLISH, the
  /// acknowledgement of a PUBLISH, or a ping.
  public void recordPacket(Direction direction, Packet packet, ProtocolVersion version, int bytes) {
    if (timeline.isOn() && Timeline.isControl(packet.type())) {
      timeline.packet(id(), username(), addressText(), direction, packet, version, bytes);
    }
  }

  /// Records an event that is not a packet.
  public void note(String sentence) {
    if (client != null && (timeline.isOn() || probe != null)) {
      TimelineEntry entry = timeline.note(id(), username(), addressText(), sentence);
      if (probe != null) {
        probe.report(entry);
      }
    }
  }

  public boolean isWatched() {
    return probe != null;
  }

  public void refusedMessage(String topic, String reason) {
    TimelineEntry entry = timeline.refusedMessage(id(), username(), addressText(), topic, reason);
    if (probe != null) {
      probe.report(entry);
    }
  }

  /// Drops the reference to the user name from CONNECT, so that its memory can be freed. A login
  /// check that is still running may keep this object reachable after the connection has closed.
  public void close() {
    claimedName = null;
  }

  private String id() {
    return client == null ? "" : client.clientId();
  }

  private @Nullable String username() {
    return client == null ? null : client.username();
  }

  private String addressText() {
    return Client.written(address);
  }

  /// Returns a description for logs, with only the address and the client ID.
  @Override
  public String toString() {
    return client == null
        ? "Client at " + address
        : "Client '" + client.clientId() + "' at " + address;
  }
}
