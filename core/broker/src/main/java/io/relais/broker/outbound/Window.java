package io.relais.broker.outbound;

import io.relais.broker.loop.LoopBudgets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tracks the QoS 1 and 2 messages that were sent to a client and still hold their packet IDs. The
/// messages themselves are in the session's queue in the store. For non-persistent sessions, the
/// messages are not kept.
///
/// Once the hash table has grown to [#BUSY_SLOTS] slots, the [Sent] object of a finished message
/// stays in its slot for reuse. Sending then allocates nothing, and in-order acknowledgements read
/// neighboring memory. Reusing an object usually avoids writing references too, and each such write
/// would cost a memory fence with the G1 collector.
///
/// Owner: the session's loop. Limits: [#IDS] messages. Their memory is charged to [LoopBudgets].
final class Window {
  static final int IDS = 65_535;

  private static final int SENT_BYTES = 64;
  private static final int BUSY_SLOTS = 32;
  private static final @Nullable Sent[] EMPTY = {};

  enum State {
    SENT_QOS_1,
    SENT_QOS_2,
    /// The client has sent PUBREC. The broker has sent PUBREL, or will send it once the store has
    /// recorded the PUBREC.
    RELEASED,
    /// The client has acknowledged the message, but the store has not recorded the ack yet.
    DONE
  }

  /// A sent message. Must not be used after [#free].
  static final class Sent {
    long sequence;
    int packetId; // 0 marks a spare object that is kept for reuse
    long millis;
    int payloadBytes;
    // null for a message from the session's queue, or if the memory for in-flight messages was
    // short
    @Nullable String topic;
    int storedBytes; // the size of the message in the session's queue; set by `QueueSender`
    // for `InFlightPacer`: the messages (`number`) and bytes (`bytesSoFar`) sent up to and
    // including this message
    int number;
    long bytesSoFar;
    private byte state; // ordinal of a `State`
    private @Nullable Sent next; // collision chain. A spare object is always alone in its slot

    boolean is(State expected) {
      return state == expected.ordinal();
    }

    void enter(State next) {
      state = (byte) next.ordinal();
    }

    private int heapBytes() {
      return SENT_BYTES + (topic == null ? 0 : SENT_BYTES + 2 * topic.length());
    }
  }

  private final LoopBudgets budgets;

  /// A hash table keyed by packet ID. A `HashMap` would need three objects per message.
  private @Nullable Sent[] slots = EMPTY;

  private int size;
  private int inFlight;
  private long inFlightBytes; // of the payloads

  Window(LoopBudgets budgets) {
    this.budgets = budgets;
  }

  /// Derives a packet ID from a message's sequence in the session's queue, so that a redelivery
  /// after a reconnect uses the same ID. [MQTT-4.4.0-1]
  static int usualId(long sequence) {
    return 1 + (int) (sequence % IDS);
  }

  int inFlight() {
    return inFlight;
  }

  long inFlightBytes() {
    return inFlightBytes;
  }

  boolean hasFreeId() {
    return size < IDS;
  }

  /// Returns the first sequence at or after `from` whose [#usualId] is free. At least one packet ID
  /// must be free.
  long firstFree(long from) {
    long sequence = from;
    while (get(usualId(sequence)) != null) {
      sequence++;
    }
    return sequence;
  }

  /// @return null if the packet ID is free
  @Nullable Sent get(int packetId) {
    Sent candidate = size == 0 || packetId == 0 ? null : slots[slot(packetId)];
    while (candidate != null && candidate.packetId != packetId) {
      candidate = candidate.next;
    }
    return candidate;
  }

  /// @param packetId a packet ID that is currently free
  Sent add(
      long sequence,
      int packetId,
      State state,
      long millis,
      int payloadBytes,
      @Nullable String topic) {
    if (size == slots.length) {
      replaceSlots(new Sent[Math.max(2, 2 * size)]);
    }
    Sent sent = slots[slot(packetId)];
    if (sent != null && sent.packetId == 0) {
      budgets.returnSpare(sent.heapBytes());
      sent.packetId = packetId;
    } else {
      sent = new Sent();
      sent.packetId = packetId;
      link(sent);
    }
    sent.sequence = sequence;
    sent.enter(state);
    sent.millis = millis;
    sent.payloadBytes = payloadBytes;
    if (sent.topic != topic) {
      sent.topic = topic;
    }
    sent.storedBytes = 0;
    size++;
    inFlight++;
    inFlightBytes += payloadBytes;
    budgets.chargeWindow(sent.heapBytes());
    return sent;
  }

  private void replaceSlots(@Nullable Sent[] newSlots) {
    List<Sent> all = all();
    for (Sent first : slots) {
      if (first != null && first.packetId == 0) {
        budgets.returnSpare(first.heapBytes());
      }
    }
    slots = newSlots;
    all.forEach(this::link);
  }

  private void link(Sent sent) {
    sent.next = slots[slot(sent.packetId)];
    slots[slot(sent.packetId)] = sent;
  }

  /// Marks a message as no longer in flight. The message keeps its packet ID until [#free] is
  /// called.
  void finish(Sent sent) {
    sent.enter(State.DONE);
    inFlight--;
    inFlightBytes -= sent.payloadBytes;
  }

  /// Releases the packet ID of a message. Does nothing after [#end].
  void free(Sent sent) {
    if (sent.packetId == 0) {
      return;
    }
    int slot = slot(sent.packetId);
    boolean isAlone = slots[slot] == sent && sent.next == null;
    if (!isAlone || slots.length < BUSY_SLOTS || !budgets.takeSpare(sent.heapBytes())) {
      unlink(sent, slot);
    }
    size--;
    budgets.chargeWindow(-sent.heapBytes());
    sent.packetId = 0;
  }

  private void unlink(Sent sent, int slot) {
    if (slots[slot] == sent) {
      slots[slot] = sent.next;
    }
    for (Sent link = slots[slot]; link != null; link = link.next) {
      if (link.next == sent) {
        link.next = sent.next;
      }
    }
  }

  void end() {
    all().forEach(this::free);
    replaceSlots(EMPTY);
    inFlight = 0;
    inFlightBytes = 0;
  }

  /// Returns the unacknowledged messages, oldest first.
  List<Sent> unacknowledged() {
    List<Sent> all = all();
    all.removeIf(sent -> sent.is(State.DONE));
    all.sort(Comparator.comparingLong(sent -> sent.sequence));
    return all;
  }

  private List<Sent> all() {
    List<Sent> all = new ArrayList<>(size);
    for (Sent first : slots) {
      for (Sent sent = first; sent != null && sent.packetId != 0; sent = sent.next) {
        all.add(sent);
      }
    }
    return all;
  }

  private int slot(int packetId) {
    return packetId & (slots.length - 1);
  }
}
