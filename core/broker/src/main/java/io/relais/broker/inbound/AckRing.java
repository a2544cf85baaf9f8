package io.relais.broker.inbound;

import io.relais.protocol.Packet;
import org.jspecify.annotations.Nullable;

/// A ring buffer of the acknowledgements for a publisher, in the order of its packets. If an
/// acknowledgement waits for the store, all later acknowledgements must wait too [MQTT-4.6.0-2].
///
/// Owner: the session's loop. Limits: the caller stops reading from the client at the receive
/// maximum.
final class AckRing {
  private static final @Nullable Packet[] NONE = {};

  // allocated lazily, because most clients never wait for the store
  private @Nullable Packet[] packets = NONE;
  private long head;
  private long next;

  boolean isEmpty() {
    return head == next;
  }

  int size() {
    return (int) (next - head);
  }

  /// Whether all earlier acknowledgements have been removed by [#poll].
  ///
  /// @param ticket the acknowledgement's sequence number, from [#reserve]
  boolean isFirst(long ticket) {
    return ticket == head;
  }

  /// Reserves the next position for an acknowledgement that is not ready yet.
  ///
  /// @return the sequence number to pass to [#complete]
  long reserve() {
    if (next - head == packets.length) {
      grow();
    }
    return next++;
  }

  void complete(long ticket, Packet ack) {
    packets[slot(ticket)] = ack;
  }

  /// Removes and returns the oldest acknowledgement, or returns null if there is none or it is not
  /// ready yet.
  @Nullable Packet poll() {
    if (head == next) {
      return null;
    }
    Packet ack = packets[slot(head)];
    if (ack != null) {
      packets[slot(head)] = null;
      head++;
    }
    return ack;
  }

  private int slot(long ticket) {
    return (int) (ticket & packets.length - 1);
  }

  private void grow() {
    @Nullable Packet[] larger = new Packet[Math.max(8, packets.length * 2)];
    for (long ticket = head; ticket < next; ticket++) {
      larger[(int) (ticket & larger.length - 1)] = packets[slot(ticket)];
    }
    packets = larger;
  }
}
