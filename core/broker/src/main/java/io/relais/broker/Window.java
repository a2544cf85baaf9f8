package io.relais.broker;

/// The QoS 1 and 2 messages that were sent to a client and are not acknowledged yet, by sequence.
/// The packet ID is 1 + sequence mod 65,535. So a message that is sent again after a reconnect has
/// the same packet ID [MQTT-4.4.0-1]. The window contains only a byte for each message. The
/// messages themselves are in the queue in the store. Those of transient sessions are not kept.
///
/// Owner: the session's loop. Limits: 65,535 sequences between the oldest unacknowledged message
/// and the newest. The ring grows as needed.
final class Window {
  static final byte NONE = 0;
  static final byte SENT_QOS_1 = 1;
  static final byte SENT_QOS_2 = 2;

  /// The client has sent PUBREC. PUBREL is waiting for the store or was sent.
  static final byte RELEASED = 3;

  private static final int IDS = 65_535;

  private static final byte[] EMPTY = {};

  private byte[] ring = EMPTY;
  private long base; // the oldest that is not acknowledged, or next
  private long next; // behind the newest that was sent
  private long freed; // below: acknowledged, and the store knows
  private int inFlight;

  /// @param sequence of the first message
  void startAt(long sequence) {
    base = sequence;
    next = sequence;
    freed = sequence;
  }

  int inFlight() {
    return inFlight;
  }

  long base() {
    return base;
  }

  long next() {
    return next;
  }

  /// Whether the packet ID of this sequence is free.
  ///
  /// @param sequence at least [#next()]
  boolean hasIdFor(long sequence) {
    return sequence - freed < IDS || freed >= next;
  }

  void onFreed(long below) {
    freed = Math.max(freed, below);
  }

  static int packetId(long sequence) {
    return 1 + (int) (sequence % IDS);
  }

  /// @param sequence at least [#next()]. Sequences in between were skipped
  void sent(long sequence, byte state) {
    if (inFlight == 0) {
      base = sequence;
      next = sequence;
    }
    while (sequence - base >= ring.length) {
      grow();
    }
    for (long skipped = next; skipped < sequence; skipped++) {
      ring[slot(skipped)] = NONE;
    }
    ring[slot(sequence)] = state;
    next = sequence + 1;
    inFlight++;
  }

  /// The sequence with this packet ID, or -1 if there is none.
  long sequenceOf(int packetId) {
    long ahead = Math.floorMod(packetId - 1 - base % IDS, (long) IDS);
    long sequence = base + ahead;
    return sequence < next && ring[slot(sequence)] != NONE ? sequence : -1;
  }

  byte state(long sequence) {
    return ring[slot(sequence)];
  }

  void release(long sequence) {
    ring[slot(sequence)] = RELEASED;
  }

  void done(long sequence) {
    ring[slot(sequence)] = NONE;
    inFlight--;
    while (base < next && ring[slot(base)] == NONE) {
      base++;
    }
  }

  private int slot(long sequence) {
    return (int) (sequence & ring.length - 1);
  }

  private void grow() {
    byte[] larger = new byte[Math.max(8, ring.length * 2)];
    for (long sequence = base; sequence < next; sequence++) {
      larger[(int) (sequence & larger.length - 1)] = ring[slot(sequence)];
    }
    ring = larger;
  }
}
