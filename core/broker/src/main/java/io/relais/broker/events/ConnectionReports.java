package io.relais.broker.events;

import io.relais.broker.access.Client;
import io.relais.broker.listener.Cause;
import io.relais.broker.listener.Peer;
import io.relais.broker.listener.RefusalLog;
import io.relais.broker.loop.Loop;
import io.relais.broker.rate.Flapping;
import io.relais.broker.settings.BrokerSettings;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/// Reports connects and disconnects to the logs, `$events` subscribers and the flapping detector.
///
/// Owner: any loop.
public final class ConnectionReports {
  private final RefusalLog refusals;
  private final ConnectionLog log;
  private final ClientEvents events;
  private final Flapping flapping;

  public ConnectionReports(
      RefusalLog refusals, ConnectionLog log, ClientEvents events, Flapping flapping) {
    this.refusals = refusals;
    this.log = log;
    this.events = events;
    this.flapping = flapping;
  }

  /// Applies new settings. May be called from any thread.
  public void change(BrokerSettings settings) {
    flapping.change(settings.limits().flapping());
    events.setEnabled(settings.mqtt().events());
    refusals.setEnabled(settings.logsRefusals());
    log.setEnabled(settings.logsConnections());
  }

  public void onRefused(Peer peer, @Nullable ReasonCode reason, Cause cause) {
    if (reason != ReasonCode.USE_ANOTHER_SERVER && reason != ReasonCode.SERVER_MOVED) {
      refusals.onRefused(peer.address(), peer.listener(), cause);
    }
  }

  public void onConnected(
      Loop loop, Client client, boolean cleanStart, int keepAliveSeconds, boolean isOfBridge) {
    events.connected(loop, client);
    log.connected(client, cleanStart, keepAliveSeconds);
    if (!isOfBridge) {
      flapping.onConnected(client.clientId());
    }
  }

  /// Called when the broker is about to end a client's connection.
  public void onDisconnecting(
      Peer peer, String clientId, ReasonCode reason, @Nullable String detail) {
    refusals.onDisconnect(peer, clientId, reason, detail);
  }

  /// @param reason the reason code, or null if the connection was lost
  public void onDisconnected(Loop loop, Client client, @Nullable ReasonCode reason) {
    log.disconnected(client, reason);
    events.disconnected(loop, client, reason);
  }

  public Client attached(Client client, Packet.Connect connect) {
    return events.attached(client, connect);
  }
}
