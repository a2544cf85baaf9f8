package io.relais.storage;

/// Limits the heap that all [Queue]s together use to cache their first entries. No result depends
/// on these caches, so replicas may differ in them.
///
/// Owner: the applier.
final class QueueCaches {
  /// The heap for one cached entry.
  static final int SLOT_BYTES = Integer.BYTES + Long.BYTES + Byte.BYTES;

  private long slotsMax;
  private long slots;

  QueueCaches(long bytesMax) {
    limit(bytesMax);
  }

  void limit(long bytesMax) {
    slotsMax = bytesMax / SLOT_BYTES;
  }

  /// @return false if there is no room, in which case nothing is taken
  boolean take(int more) {
    boolean fits = slots + more <= slotsMax;
    slots += fits ? more : 0;
    return fits;
  }

  void giveBack(int fewer) {
    slots -= fewer;
  }
}
