package io.relais.broker.forwarding;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Message;
import java.util.ArrayDeque;
import java.util.List;

/// Unconfirmed messages for the members of shared subscriptions on another node. The messages reach
/// that node through the Raft log, and are kept here until the node confirms receipt. If the node
/// fails first, members on other nodes get the messages.
///
/// Owner: any thread. Limits: [#BYTES_MAX]. If the node falls further behind, the oldest messages
/// are no longer tracked.
public final class UnconfirmedMessages {
  private static final long BYTES_MAX = 16 << 20;

  /// @param position the Raft log position of the command that published the message, which is the
  ///   same on all nodes
  /// @param group the shared subscription, one of whose members gets the message
  public record Entry(long position, Message message, SubscriptionFilter group) {}

  private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);
  private long bytes;
  private long reached; // the other node has confirmed all messages up to this log position
  private boolean open = true; // whether the link to the node is open

  /// Tracks a message until the other node confirms it.
  ///
  /// @return false if the link to that node is closed. The caller must then choose another member
  ///   of the shared subscription
  synchronized boolean add(Entry entry) {
    if (open && entry.position > reached) {
      entries.add(entry);
      bytes += entry.message.heapBytes();
      while (bytes > BYTES_MAX) {
        removeFirst();
      }
    }
    return open;
  }

  synchronized void onReached(long position) {
    reached = Math.max(reached, position);
    while (!entries.isEmpty() && entries.getFirst().position <= reached) {
      removeFirst();
    }
  }

  private void removeFirst() {
    bytes -= entries.removeFirst().message.heapBytes();
  }

  /// Called when the link has closed.
  ///
  /// @return the messages that the node may not have received
  synchronized List<Entry> close() {
    open = false;
    List<Entry> left = List.copyOf(entries);
    entries.clear();
    bytes = 0;
    return left;
  }
}
