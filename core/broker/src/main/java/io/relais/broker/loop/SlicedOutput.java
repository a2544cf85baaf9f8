package io.relais.broker.loop;

import java.util.ArrayDeque;

/// The large payloads that an [Outbox] is writing in slices, and the packets between them. There is
/// more than one payload only if a client gets several copies of a message.
///
/// Owner: the connection's loop. Limits: the payloads are charged to [MessageMemory].
final class SlicedOutput {
  /// @param isPayload true if `bytes` is a payload; false if it contains complete packets, followed
  ///   by the header that precedes the next payload
  private record Part(byte[] bytes, boolean isPayload) {}

  private final MessageMemory memory;
  private final ArrayDeque<Part> parts = new ArrayDeque<>(1);
  private int position;

  /// @param written how much of the payload the socket has already accepted
  SlicedOutput(MessageMemory memory, byte[] payload, int written) {
    this.memory = memory;
    this.position = written;
    parts.add(new Part(memory.beginSending(payload), true));
  }

  /// @param packets the packets to send before the payload, ending with the header of its PUBLISH
  void add(byte[] packets, byte[] payload) {
    parts.add(new Part(packets, false));
    parts.add(new Part(memory.beginSending(payload), true));
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  boolean isAtPayload() {
    return parts.element().isPayload;
  }

  /// Returns the array to write next, starting at [#position].
  byte[] array() {
    return parts.element().bytes;
  }

  int position() {
    return position;
  }

  int remaining() {
    return array().length - position;
  }

  void advance(int bytes) {
    position += bytes;
    if (remaining() == 0) {
      release(parts.remove());
      position = 0;
    }
  }

  void discard() {
    parts.forEach(this::release);
    parts.clear();
  }

  private void release(Part part) {
    if (part.isPayload) {
      memory.endSending(part.bytes);
    }
  }
}
