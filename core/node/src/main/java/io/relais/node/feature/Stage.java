package io.relais.node.feature;

/// A moment in the life of a node, besides the start and the close of its features.
public enum Stage {
  /// The other nodes are linked, and the listeners open next. Features may publish from here on.
  OPENING,
  /// The node is about to send its clients away.
  DRAINING,
  /// The broker has closed, and has published its last events.
  STOPPED
}
