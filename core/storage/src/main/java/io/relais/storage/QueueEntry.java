package io.relais.storage;

import java.util.Arrays;

/// A message in the queue of a session or a shared subscription. Immutable: do not change its
/// arrays.
///
/// @param sequence the entry's position in the queue
/// @param qos the lower of the published and the granted QoS; 0 only with [#NOT_QUEUED]
/// @param retain the RETAIN flag for the client
/// @param subscriptionIds the identifiers of the matching subscriptions; may be empty
/// @param released whether the client has sent PUBREC, so that it is only sent PUBREL from now on
/// @param otherPacketId the packet ID assigned by [Command.Renumber], or 0 if the packet ID is
///   derived from the sequence
public record QueueEntry(
    long sequence,
    Message message,
    int qos,
    boolean retain,
    int[] subscriptionIds,
    boolean released,
    int otherPacketId) {

  /// Creates an entry whose packet ID is derived from its sequence.
  public QueueEntry(
      long sequence,
      Message message,
      int qos,
      boolean retain,
      int[] subscriptionIds,
      boolean released) {
    this(sequence, message, qos, retain, subscriptionIds, released, 0);
  }

  public static final int[] NO_IDS = {};

  /// Appends a subscription identifier to an array. The identifier is written in place if the array
  /// has free space at the end. A full array may be shared with other entries, so it is copied
  /// instead.
  ///
  /// @param count the number of identifiers in `ids`
  /// @return the same array or a larger copy
  public static int[] withId(int[] ids, int count, int id) {
    int[] all = count < ids.length ? ids : Arrays.copyOf(ids, Math.max(4, 2 * count));
    all[count] = id;
    return all;
  }

  /// Returns an array with only the first `count` identifiers.
  public static int[] firstIds(int[] ids, int count) {
    return count == ids.length ? ids : Arrays.copyOf(ids, count);
  }

  /// The sequence of a message that is not in a queue, and is only for a connected client.
  public static final long NOT_QUEUED = -1;

  /// The memory that an entry needs besides its message, in bytes.
  public static final int OVERHEAD_BYTES = 56;

  /// The size of the entry that counts against limits.
  public int bytes() {
    return OVERHEAD_BYTES + message.bytes();
  }

  /// See [Message#heapBytes].
  public int heapBytes() {
    return OVERHEAD_BYTES + message.heapBytes();
  }
}
