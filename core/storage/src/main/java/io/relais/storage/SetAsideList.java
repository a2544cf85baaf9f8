package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;

/// A snapshot of the messages that are set aside for one destination. An empty list stays in the
/// store, so that its IDs are never reused.
///
/// @param destination the kind and the stored name, like `sink/warehouse`
/// @param mountPoint the topic prefix of the tenant that the list counts for, or an empty string
/// @param first the ID of the oldest message, or `next` if the list is empty
/// @param next the ID that the next message will get
/// @param reason the reason of the message that was last added or refused
public record SetAsideList(
    String destination,
    String mountPoint,
    long first,
    long next,
    long messages,
    long bytes,
    String reason,
    Request request) {
  /// The size that a message takes in addition to the value of its record.
  private static final int OVERHEAD_BYTES = 64;

  /// The part of an operator's request for a retry that is still to be done.
  ///
  /// @param number increases with each request
  public record Request(long number, long from, long below) {
    public static final Request NONE = new Request(0, 0, 0);
  }

  static SetAsideList empty(String destination) {
    return new SetAsideList(destination, "", 1, 1, 0, 0, "", Request.NONE);
  }

  /// The size that a message's record adds to [#bytes].
  public static long bytesOf(int valueBytes) {
    return (long) valueBytes + OVERHEAD_BYTES;
  }

  public boolean isRetrying() {
    return Math.max(first, request.from) < request.below;
  }

  public void write(ByteWriter to) {
    to.sized(mountPoint).variable(first).variable(next).variable(messages).variable(bytes);
    to.sized(reason).variable(request.number).variable(request.from).variable(request.below);
  }

  public static SetAsideList read(String destination, ByteReader from) {
    return new SetAsideList(
        destination,
        from.string(),
        from.variable(),
        from.variable(),
        from.variable(),
        from.variable(),
        from.string(),
        new Request(from.variable(), from.variable(), from.variable()));
  }
}
