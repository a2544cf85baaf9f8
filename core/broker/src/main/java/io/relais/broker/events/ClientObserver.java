package io.relais.broker.events;

import io.relais.broker.access.Client;
import io.relais.protocol.Packet;

/// Receives client events on their event loops, so it must not block.
public interface ClientObserver {
  /// @return the object that [Client#attachment] will return for this client
  Object attach(Packet.Connect connect);

  void onConnected(Client client);

  void onDisconnected(Client client, String cause);

  void onSubscribed(Client client, String filter, int qos);

  void onUnsubscribed(Client client, String filter);

  /// Called for every dropped message, not just a sample. May be called on the applier as well as
  /// on event loops.
  void onDropped(io.relais.broker.count.Drop drop);
}
