package io.relais.node.secrets;

/// Sends this node's encryption keys to the other nodes, and receives theirs. May be called from
/// any thread that may block.
public interface KeyExchange {
  /// The exchange for a single node, which does nothing.
  KeyExchange NONE = () -> Reach.ALL;

  /// How many nodes have this node's keys after the exchange.
  enum Reach {
    MINORITY,
    MAJORITY,
    ALL
  }

  Reach run();
}
