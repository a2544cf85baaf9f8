package io.relais.cluster.peer;

import java.io.IOException;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Carries frames between the nodes of a cluster, for everything that can get lost. Each pair of
/// nodes has one link. Frames on a link arrive in the order in which they were sent, until the link
/// breaks.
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

  /// Learns what happens on the links. The calls for one node come one after another, on a thread
  /// of its link. While a call runs, nothing more is read from that link.
  interface Receiver {
    /// A link is open. Nothing that was sent earlier will arrive any more.
    void opened(String node);

    void received(String node, byte[] frame);

    void closed(String node);
  }

  /// The other members at this moment. The set never changes, and is cheap to get. Any thread. A
  /// new member is in it before this node applies the first entry that the member has proposed.
  Set<String> nodes();

  /// Starts to open links. Until then, other nodes are turned away.
  void start(Receiver receiver);

  /// Sends a frame. Any thread, without waiting.
  ///
  /// @param mayDrop whether the frame can be left out if the node does not keep up
  /// @return false if there is no link, or if the frame was left out
  boolean send(String node, byte[] frame, boolean mayDrop);

  /// Asks another node. Any thread that may wait for a few seconds.
  ///
  /// @throws IOException if the node does not answer
  default byte[] ask(String node, byte[] request) throws IOException {
    throw new IOException(node + " does not accept requests");
  }

  /// Answers the questions of other nodes from now on, each on its own thread.
  default void answerBy(UnaryOperator<byte[]> handler) {}

  void close();
}
