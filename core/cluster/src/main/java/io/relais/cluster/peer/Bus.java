package io.relais.cluster.peer;

import java.io.IOException;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Carries frames between the nodes of a cluster, for all traffic that is allowed to get lost. Each
/// pair of nodes has one link. Frames on a link arrive in the order in which they were sent, until
/// the link breaks.
public interface Bus {
  /// The bus of a single node.
  Bus NONE =
      new Bus() {
        @Override
        public Set<String> nodes() {
          return Set.of();
        }

        @Override
        public void start(Receiver receiver) {}

        @Override
        public boolean send(String node, byte[] frame, boolean mayDrop) {
          return false;
        }

        @Override
        public void close() {}
      };

  /// Receives the events of the links. The calls for one node are sequential, and run on a thread
  /// of that node's link. While a call runs, nothing more is read from that link.
  interface Receiver {
    /// Called when a link has opened. No frame that was sent on an earlier link will arrive after
    /// this call.
    void opened(String node);

    void received(String node, byte[] frame);

    void closed(String node);
  }

  /// Returns the names of the other cluster nodes, as an immutable set. This is cheap, and may be
  /// called from any thread. A new node is in the set before this node applies the first log entry
  /// that the new node has proposed.
  Set<String> nodes();

  /// Starts to open links. Until this is called, links from other nodes are refused.
  void start(Receiver receiver);

  /// Sends a frame. May be called from any thread, and does not block.
  ///
  /// @param mayDrop whether the frame may be dropped if the node does not keep up
  /// @return false if there is no link, or if the frame was dropped
  boolean send(String node, byte[] frame, boolean mayDrop);

  /// Whether so many frames wait for a node that further ones may soon be dropped.
  default boolean isBehind(String node) {
    return false;
  }

  /// Sends a request to another node, and returns the response. May be called from any thread, and
  /// may block for a few seconds.
  ///
  /// @throws IOException if the node does not respond
  default byte[] ask(String node, byte[] request) throws IOException {
    throw new IOException(node + " does not accept requests");
  }

  /// Sets the handler for requests from other nodes. Each request is handled on its own thread.
  default void answerBy(UnaryOperator<byte[]> handler) {}

  void close();
}
