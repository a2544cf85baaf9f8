package io.relais.node.feature;

/// A stage in the lifecycle of a node, other than the starting and closing of its features.
public enum Stage {
  /// The links to the other nodes are up, and the listeners are about to open. Features may publish
  /// from now on.
  OPENING,
  /// The node is about to disconnect its clients.
  DRAINING,
  /// The broker has closed, and has published its last events.
  STOPPED
}
