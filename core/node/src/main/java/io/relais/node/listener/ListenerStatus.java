package io.relais.node.listener;

import io.relais.api.Listener;
import java.util.List;

/// A read-only view of a node's MQTT listeners.
///
/// Owner: any thread.
public interface ListenerStatus {
  /// Whether all listeners have opened, and the node has not begun to close them.
  boolean isReady();

  List<ServingListener> serving();

  List<Listener> describeListeners();
}
