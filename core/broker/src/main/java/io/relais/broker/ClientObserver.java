package io.relais.broker;

import io.relais.broker.access.Client;
import io.relais.protocol.Packet;

/// Hears what clients do, on their loops. So it must not wait.
public interface ClientObserver {
  /// @return for [Client#attachment]
  Object attach(Packet.Connect connect);

  void onConnected(Client client);

  void onDisconnected(Client client, String cause);

  void onSubscribed(Client client, String filter, int qos);

  void onUnsubscribed(Client client, String filter);

  /// For each drop, not only a sample. Also on the applier.
  void onDropped(io.relais.broker.count.Drop drop);
}
