package io.relais.broker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The QoS 1 and 2 messages that were sent to a client and still have their packet IDs. The
/// messages themselves are in the queue in the store. Those of transient sessions are not kept.
///
/// Owner: the session's loop. Limits: [#IDS] messages. Their memory counts in [LoopBudgets].
final class Window {
  static final int IDS = 65_535;

  private static final int SENT_BYTES = 64;
  private static final @Nullable Sent[] EMPTY = {};

  enum State {
    SENT_QOS_1,
    SENT_QOS_2,
    /// The client has sent PUBREC. PUBREL is waiting for the store or was sent.
    RELEASED,
    /// The client has finished with it, but the store does not know that yet.
    DONE
  }

  static final class Sent {
    final long sequence;
    final int packetId;
    final long millis;
    final int payloadBytes;
    final @Nullable String topic;
    State state;
    int storedBytes; // for QueueSender
    int number; // these two for Pace
    long bytesSoFar;
    private @Nullable Sent next; // in the same slot

    /// @param topic null: it is not kept here
    Sent(
        long sequence,
        int packetId,
        State state,
        long millis,
        int payloadBytes,
        @Nullable String topic) {
      this.sequence = sequence;
      this.packetId = packetId;
      this.state = state;
      this.millis = millis;
      this.payloadBytes = payloadBytes;
      this.topic = topic;
    }

    private int heapBytes() {
      return SENT_BYTES + (topic == null ? 0 : SENT_BYTES + 2 * topic.length());
    }
  }

  private final LoopBudgets budgets;

  /// By packet ID. A HashMap would need three objects for each.
  private @Nullable Sent[] slots = EMPTY;

  private int size;
  private int inFlight;

  Window(LoopBudgets budgets) {
    this.budgets = budgets;
  }

  /// It follows from the sequence, so it is the same after a reconnect. [MQTT-4.4.0-1]
  static int usualId(long sequence) {
    return 1 + (int) (sequence % IDS);
  }

  int inFlight() {
    return inFlight;
  }

  boolean hasFreeId() {
    return size < IDS;
  }

  /// The first sequence from this one on whose usual ID is free. There must be one.
  long firstFree(long from) {
    long sequence = from;
    while (get(usualId(sequence)) != null) {
      sequence++;
    }
    return sequence;
  }

  /// @return null if the packet ID is free
  @Nullable Sent get(int packetId) {
    Sent one = size == 0 ? null : slots[slot(packetId)];
    while (one != null && one.packetId != packetId) {
      one = one.next;
    }
    return one;
  }

  /// @param sent has a free packet ID
  void add(Sent sent) {
    if (size == slots.length) {
      List<Sent> all = all();
      slots = new Sent[Math.max(2, 2 * size)];
      all.forEach(this::link);
    }
    link(sent);
    size++;
    inFlight++;
    budgets.chargeWindow(sent.heapBytes());
  }

  private void link(Sent sent) {
    sent.next = slots[slot(sent.packetId)];
    slots[slot(sent.packetId)] = sent;
  }

  /// The message is no longer in flight. It keeps its packet ID until [#free].
  void finish(Sent sent) {
    sent.state = State.DONE;
    inFlight--;
  }

  void free(Sent sent) {
    Sent before = null;
    for (Sent one = slots[slot(sent.packetId)]; one != null; before = one, one = one.next) {
      if (one == sent) {
        if (before == null) {
          slots[slot(sent.packetId)] = one.next;
        } else {
          before.next = one.next;
        }
        size--;
        budgets.chargeWindow(-sent.heapBytes());
        return;
      }
    }
  }

  void end() {
    all().forEach(this::free);
    inFlight = 0;
  }

  /// The oldest first.
  List<Sent> unacknowledged() {
    List<Sent> all = all();
    all.removeIf(one -> one.state == State.DONE);
    all.sort(Comparator.comparingLong(one -> one.sequence));
    return all;
  }

  private List<Sent> all() {
    List<Sent> all = new ArrayList<>(size);
    for (Sent first : slots) {
      for (Sent one = first; one != null; one = one.next) {
        all.add(one);
      }
    }
    return all;
  }

  private int slot(int packetId) {
    return packetId & (slots.length - 1);
  }
}
